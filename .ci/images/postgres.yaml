# HAProxy in front of two servers in Python, with PostgreSQL and Redis
services:
  db:
    image: fallacy-ci-debian
    command: [/postgres.sh]
    environment: {PATH: "/usr/lib/postgresql/15/bin:/usr/bin"}
    volumes: ["data:/var/lib/postgresql/data", "../../examples/shop/servers/postgres.sh:/postgres.sh:ro"]
    healthcheck: {test: [CMD, pg_isready, -U, postgres, -h, localhost], interval: 5s, retries: 10}
  tables:
    image: fallacy-ci-debian
    command: [/usr/lib/postgresql/15/bin/psql, -h, db, -U, postgres, -c, "create table registers (key text primary key, value text)"]
    depends_on: {db: {condition: service_healthy}}
  cache:
    image: fallacy-ci-debian
    command: [redis-server, --protected-mode, "no"]
    expose: [6379]
  store1: &store
    image: fallacy-ci-debian
    command: [python3, /python/store.py]
    volumes: ["./python:/python:ro"]
    expose: [8080]
    depends_on: {tables: {condition: service_completed_successfully}}
  store2: *store
  web:
    image: fallacy-ci-debian
    command: [haproxy, -W, -db, -f, /proxy.cfg]
    expose: [80]
    configs: [{source: site, target: /proxy.cfg}]
    depends_on: [store1, store2]
volumes: {data: }
configs:
  site:
    content: |
      defaults
        mode http
        timeout connect 1s
        timeout client 5s
        timeout server 5s
      listen web
        bind :80
        server store1 store1:8080
        server store2 store2:8080
x-fallacy:
  workload: register
  client:
    protocol: http
    at: "web:80"
    requests:
      read: {method: GET, path: "/{{.Key}}"}
      write: {method: PUT, path: "/{{.Key}}", body: "{{.Value}}"}
