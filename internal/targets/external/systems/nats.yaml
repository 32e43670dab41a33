# NATS: a description like those of users. Copy it to test another version, or other settings.
name: nats
doc: |
  NATS with JetStream, a cluster

  It runs from what is installed here (Debian: nats-server, which has to be in PATH), from another version with --binary, or
  with --on docker from the official image. With --nodes 1 it is a server by itself.

  By default NATS syncs what it has acknowledged to disk every two minutes, and a power cut of all nodes loses it: --on sim
  --faults power:all finds that. With --topology synced it syncs every message first, which takes version 2.10 or later.

  Before version 2.9.21 two updates of a key may both succeed, each with the same revision (nats-io/nats-server#4320). The
  workload register finds that without any fault. Before version 2.11 a consumer on a replica that is behind may begin earlier than it
  was asked to (nats-io/nats-server#6253), which the workload watch finds under partitions.
record:
  package: "Debian: nats-server"
  own: nats-server in PATH, or --binary
  versions: ["2.9.10", "2.10.22", "2.12.1", "2.15.3"]
  promises:
    - says: "what is acknowledged is synced within two minutes: a failure of the operating system may lose it"
      source: https://docs.nats.io/nats-concepts/jetstream
      run: nats/set --on sim --binary ./nats-server --faults power:all --time 20s --quiet-time 8s --fault-time 1s
      shows: lost
    - says: "with sync_interval: always every message is synced first"
      source: https://docs.nats.io/nats-concepts/jetstream
      run: nats/set --topology synced --on sim --binary ./nats-server --faults power:all --time 12s --rate 100 --recovery 60s
    - says: before version 2.10.23 a new stream may vanish when all servers are killed, as Jepsen reports
      source: https://jepsen.io/analyses/nats-2.12.1
      run: nats/set --on sim --binary ./nats-server --faults kill:all --time 60s --quiet-time 40s --fault-time 500ms --rate 5 --recovery 90s
      shows: lost
workload: stream
nodes: 3
ports: [client, peer, monitor]
image: nats:alpine
start_timeout: 90s
node:
  files: &files
    # All peers are in routes. What they tell each other of third ones leads nowhere, so that nothing goes past fallacy's links.
    nats.conf: |
      server_name: {{.Node}}
      listen: "{{.Listen.client}}"
      http: "{{.Listen.monitor}}"
      jetstream { store_dir: js, max_mem: 64MB, max_file: 4GB{{if eq .Topology "synced"}}, sync_interval: always{{end}} }
      {{if gt (len .Nodes) 1}}cluster {
        name: fallacy
        listen: "{{.Listen.peer}}"
        advertise: "127.0.0.1:1"
        routes: [{{range .Others}}"nats://{{.At.peer}}", {{end}}]
      }{{end}}
  argv: [nats-server, -c, nats.conf]
  crash: ['\[FTL\]']
ready: {http: "http://{{.Public.monitor}}/healthz?js-server-only=true"}
leader:
  http: "http://{{.Public.monitor}}/jsz?accounts=true&streams=true"
  match: '"name": "{{if eq .Workload "stream"}}FALLACY{{else if eq .Workload "queue"}}FALLACY_QUEUE{{else if eq .Workload "watch"}}KV_fallacy_watched{{else}}KV_fallacy{{end}}",[^{]*"cluster": \{[^{}]*"leader": "{{.Node}}"'
version: {http: "http://{{.Public.monitor}}/varz", match: '"version": "([^"]+)"'}
client: {protocol: nats}
topologies:
  synced: {doc: "every message is synced before it is acknowledged: version 2.10 or later"}
variants:
  forgetful:
    doc: what was acknowledged is not there any more after a restart
    workload: set
    faults: [kill]
    anomalies: [lost]
    node:
      files: *files
      argv: [sh, -c, 'rm -rf js; exec nats-server -c nats.conf']
