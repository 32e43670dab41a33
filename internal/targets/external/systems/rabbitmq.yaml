# RabbitMQ: a description like those of users. Copy it to test another version, or other settings.
name: rabbitmq
doc: |
  RabbitMQ, a server by itself or a cluster

  It runs from what is installed here (Debian: rabbitmq-server). Its queue is a quorum queue, and held to at-least-once.
  The workloads stream and topic use its streams. These are never synced, so that power cuts may take confirmed messages, as its manual
  says: --faults partition,pause,kill,clock,delay leaves them out.

  With --topology quorum three nodes replicate queues and streams. With --topology mirrored the queue is a classic one with a mirror on
  each node, which versions before 4.0 have. Both sides of a partition go on confirming then, and autoheal discards what one of them has.
  Nodes notice a partition after five seconds: --fault-time 15s leaves them the time. The loss shows only if clients go on until autoheal is done.
record:
  package: "Debian: rabbitmq-server"
  image: rabbitmq:3.13
  own: the directory in RABBITMQ_HOME
  versions: ["3.10.8"]
  promises:
    - says: a quorum queue confirms a message once a majority has it on disk
      source: https://www.rabbitmq.com/docs/quorum-queues
      run: rabbitmq --topology quorum --on sim --plan examples/plans/isolate-one.json --rate 20 --recovery 120s
    - says: autoheal restarts the nodes on the side of a partition that loses
      source: https://www.rabbitmq.com/docs/3.13/partitions
      run: rabbitmq --topology mirrored --on sim --plan examples/plans/isolate-one.json --rate 200 --recovery 120s
      shows: lost
    - says: a stream confirms a message once a majority has it, and does not sync it
      source: https://www.rabbitmq.com/docs/streams
      run: rabbitmq/stream --topology quorum --on docker --image host --faults partition:isolate --time 15s --quiet-time 4s --fault-time 8s --rate 30 --recovery 90s
workload: queue
nodes: 1
ports: [client, peer, names]
install:
  programs: [sh, bash, erl, basename, cut, df, dirname, env, expr, grep, hostname, id, ls, mkdir, ps, readlink, rm, sed, sleep, tr, uname]
  files: [/bin/sh, /usr/lib/rabbitmq, /usr/lib/erlang]
inherit: [RABBITMQ_HOME]
start_timeout: 180s
slow_restart: true
node:
  needs: ["/usr/lib/rabbitmq/bin/rabbitmq-server|${RABBITMQ_HOME:-/opt/rabbitmq}/sbin/rabbitmq-server"]
  files:
    # Not Debian's rabbitmq-server in PATH, which changes the user and reads /etc.
    start.sh: |
      [ -z "$RABBITMQ_HOME" ] || exec "$RABBITMQ_HOME/sbin/rabbitmq-server"
      [ -d /usr/lib/rabbitmq/bin ] || exec /opt/rabbitmq/sbin/rabbitmq-server
      exec /usr/lib/rabbitmq/bin/rabbitmq-server
    plugins: "[]."
    rabbit.conf: |
      listeners.tcp.1 = {{.Listen.client}}
      loopback_users = none
      vm_memory_high_watermark.absolute = 400MB
      disk_free_limit.absolute = 50MB
      log.console = true
      log.file = false
      {{if eq .Topology "quorum" "mirrored"}}net_ticktime = 4
      {{if gt .Index 1}}# It joins the first node, and never gives that up to be a cluster by itself.
      cluster_formation.peer_discovery_backend = classic_config
      cluster_formation.classic_config.nodes.1 = fallacy@{{host (index .Nodes 0).At.peer}}
      cluster_formation.classic_config.nodes.2 = fallacy@{{host .Listen.peer}}
      cluster_formation.discovery_retry_limit = 1000000
      {{end}}{{end}}{{if eq .Topology "mirrored"}}cluster_partition_handling = autoheal
      {{if eq .Index 1}}load_definitions = {{.Dir}}/definitions.json{{end}}
      {{end}}
  env:
    HOME: "{{.Dir}}"
    ERL_EPMD_PORT: "{{port .Listen.names}}" # its own: the one that others use may end with them
    RABBITMQ_CONF_ENV_FILE: /dev/null
    RABBITMQ_NODENAME: "fallacy{{port .Listen.peer}}@localhost"
    RABBITMQ_DIST_PORT: "{{port .Listen.peer}}"
    RABBITMQ_CONFIG_FILE: "{{.Dir}}/rabbit"
    RABBITMQ_MNESIA_BASE: "{{.Dir}}/m"
    RABBITMQ_MNESIA_DIR: "{{.Dir}}/m/db"
    RABBITMQ_LOG_BASE: "{{.Dir}}/l"
    RABBITMQ_PID_FILE: "{{.Dir}}/pid"
    RABBITMQ_ENABLED_PLUGINS_FILE: "{{.Dir}}/plugins"
    RABBITMQ_FEATURE_FLAGS_FILE: "{{.Dir}}/m/ff"
    RABBITMQ_GENERATED_CONFIG_DIR: "{{.Dir}}/m/c"
    RABBITMQ_SCHEMA_DIR: "{{.Dir}}/m/s"
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
  argv: [sh, start.sh]
  crash: ["BOOT FAILED", "Kernel pid terminated", "eheap_alloc: Cannot allocate"]
version: {command: [sh, -c, 'echo "${RABBITMQ_HOME:-/none}"/plugins/rabbit-* /usr/lib/rabbitmq/lib/*/plugins/rabbit-* /opt/rabbitmq/plugins/rabbit-*'], match: 'rabbit-([0-9][0-9.]*)'}
client: {protocol: amqp}
x-cluster: &cluster
  nodes: 3
  not_on: {local: "Erlang asks for each node of a cluster at the same port, so each needs a host of its own, as with --on docker or sim"}
  node:
    argv: [bash, join.sh]
    env:
      RABBITMQ_NODENAME: "fallacy@{{host .Listen.peer}}"
      ERL_EPMD_PORT: "4369"
      RABBITMQ_USE_LONGNAME: "true"
      RABBITMQ_ERLANG_COOKIE: fallacy
    files:
      # The first node may hang if others join while it sets itself up.
      join.sh: |
        {{if gt .Index 1}}{{with (index .Nodes 0).At.client}}until [ -d m ] || : <>/dev/tcp/{{host .}}/{{port .}}; do sleep 0.5; done 2>/dev/null{{end}}{{end}}
        exec sh start.sh
      definitions.json: |
        {"vhosts": [{"name": "/"}], "users": [{"name": "guest", "password": "guest", "tags": ""}],
         "permissions": [{"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
         "policies": [{"vhost": "/", "name": "mirrors", "pattern": "^fallacy$", "apply-to": "queues", "definition": {"ha-mode": "all", "ha-sync-mode": "automatic"}}]}
  # A queue has its replicas on the nodes that have joined when it is declared. A node listens once it has.
  setup: {each: true, exec: [bash, -c, 'until : <>/dev/tcp/$0/$1; do sleep 0.5; done 2>/dev/null', "{{host .Listen.client}}", "{{port .Listen.client}}"]}
topologies:
  quorum:
    <<: *cluster
    doc: a cluster with a quorum queue, and streams
  mirrored:
    <<: *cluster
    doc: a cluster with a mirrored classic queue, and autoheal
    client: {queue: classic}
  apart:
    doc: servers that know nothing of each other, behind the same clients
    nodes: 2
variants:
  forgetful:
    doc: what was confirmed is not there any more after a restart
    workload: queue
    faults: [kill]
    anomalies: [lost]
    node:
      argv: [sh, -c, 'rm -rf m; exec sh start.sh']
