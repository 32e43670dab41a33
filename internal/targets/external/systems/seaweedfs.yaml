# SeaweedFS: a description like those of users. Copy it to test another version, or other settings.
name: seaweedfs
doc: |
  SeaweedFS, an object store, over S3

  Every node is master, volume server, filer and gateway in one process. Each filer has a store of its own, and they send each
  other their changes: the set, a list of objects, is held to eventual consistency.

  A filer keeps the changes for the others in memory for up to a minute. If it is killed while another one is down or behind, that
  one never gets them: see docs/findings.md.

  In version 4.18 a filer may spin once another one was killed (LoopProcessLogData). The simulated machine then takes minutes for a run.
record:
  package: "conda-forge: seaweedfs"
  own: weed in PATH
  versions: ["4.18"]
  promises:
    - says: filers with stores of their own are eventually consistent
      source: https://github.com/seaweedfs/seaweedfs/wiki/Filer-Store-Replication
      run: seaweedfs --on docker --image host --faults pause:one --time 8s --fault-time 1500ms --op-timeout 3s --rate 20 --recovery 120s
    - says: a filer that was stopped catches up with the others
      source: https://github.com/seaweedfs/seaweedfs/wiki/Filer-Store-Replication
      run: seaweedfs --on docker --image host --plan examples/plans/kill-one-then-all.json --time 9s --rate 20 --recovery 120s
      shows: not converged
workload: set
nodes: 3
ports: [client, s3grpc, master, mastergrpc, volume, volumegrpc, filer, filergrpc]
install: {programs: [weed, mkdir, grep]}
one_address: true
start_timeout: 120s
node:
  needs: [weed]
  before:
    - [mkdir, -p, volumes, meta]
    # Catalogues that only some versions have, and that listen at fixed ports.
    - [sh, -c, 'for flag in $(weed server -h 2>&1 | grep -oE "[-]s3.port.(iceberg|lance)"); do printf "%s=0 " "$flag"; done > unwanted']
  argv: [sh, start.sh]
  files:
    users.json: '{"identities": [{"name": "fallacy", "credentials": [{"accessKey": "fallacy", "secretKey": "fallacy"}], "actions": ["Admin", "Read", "Write", "List"]}]}'
    # Version 4.18 takes every peer with one of its own gRPC ports for itself, so they differ on separate hosts too.
    start.sh: |
      read -r unwanted < unwanted
      exec weed -logtostderr=true server -ip={{host .Listen.client}} -ip.bind={{host .Listen.client}} -dir=volumes -master.dir=meta \
        -master.port={{port .Listen.master}} -master.port.grpc={{if .Shared}}{{port .Listen.mastergrpc}}{{else}}{{add 17100 .Index}}{{end}} \
        {{if ne .Topology "apart"}}-master.peers={{range .Nodes}}{{if gt .Index 1}},{{end}}{{.Listen.master}}.{{if $.Shared}}{{port .Listen.mastergrpc}}{{else}}{{add 17100 .Index}}{{end}}{{end}}{{end}} \
        -master.defaultReplication={{if and .Others (ne .Topology "apart")}}001{{else}}000{{end}} -master.volumeSizeLimitMB=64 -master.electionTimeout=2s -master.telemetry=false \
        -volume.port={{port .Listen.volume}} -volume.port.grpc={{if .Shared}}{{port .Listen.volumegrpc}}{{else}}{{add 17200 .Index}}{{end}} -volume.max=30 -volume.preStopSeconds=0 \
        -filer -filer.port={{port .Listen.filer}} -filer.port.grpc={{if .Shared}}{{port .Listen.filergrpc}}{{else}}{{add 17300 .Index}}{{end}} -filer.localSocket=filer.sock \
        -s3 -s3.config=users.json -s3.port={{port .Listen.client}} -s3.port.grpc={{if .Shared}}{{port .Listen.s3grpc}}{{else}}{{add 17400 .Index}}{{end}} -s3.localSocket=s3.sock $unwanted
  exits: ['bootstrap from .*connection refused'] # a new filer gives up if another one does not listen yet
ready: {http: "http://{{.Public.client}}/healthz"}
leader: {http: "http://{{.Public.master}}/cluster/status", match: '"IsLeader": *true'}
version: {http: "http://{{.Public.volume}}/status", match: '"Version": *"\S+ ([0-9.]+)'}
client: {protocol: s3, user: fallacy, password: fallacy}
promise: {set: eventual, register: serializable}
topologies:
  apart:
    doc: servers that know nothing of each other, behind the same clients
    nodes: 2
