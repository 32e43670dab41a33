# MariaDB: a description like those of users. Copy it to test a fork, or other settings.
name: mariadb
doc: |
  MariaDB, a server by itself or a Galera cluster

  It runs from what is installed here (Debian: mariadb-server), or with --on docker from the official image.

  Transactions run at serializable. MariaDB's repeatable read loses updates, as its snapshots are only read from.

  InnoDB shows a commit to others before its log is synced. A power cut or a kill may then take what somebody has read, though nothing that
  was acknowledged to its writer: hunts find that in a rare seed, as incompatible-order or nonlinearizable.

  With --topology galera (Debian: galera-4) three nodes replicate each other's transactions. A node has received, and not yet applied, what
  another one has acknowledged: reads are stale without any fault, and the workload register finds that. With --topology
  galera-synced, which sets wsrep_sync_wait, a node first applies what it has received, and nothing is found.

  After kills or power cuts at two of three nodes, Galera may wait for an operator to name a primary component. A hunt reports that
  as not coming back: --faults partition,pause,clock,delay leaves it out.

  fallacy run galera is short for this topology.
record:
  package: "Debian: mariadb-server, and galera-4 for a cluster"
  own: mariadbd and mariadb-install-db in PATH
  versions: ["10.11.19"]
  promises:
    - says: with synchronous replication all nodes are, in theory, always consistent
      source: https://mariadb.com/kb/en/about-galera-replication
      run: mariadb --topology galera --on sim --faults none --time 4s --rate 200
      shows: nonlinearizable
    - says: with wsrep_sync_wait a node applies what it has received before it answers
      source: https://mariadb.com/docs/server/ref/mdb/system-variables/wsrep_sync_wait
      run: mariadb --topology galera-synced --on sim --faults none --time 4s --rate 200
    - says: updates are lost at repeatable read, says an open issue that a user has filed about Galera
      source: https://jira.mariadb.org/browse/MDEV-38977
      run: mariadb --bug repeatable-read --on sim --image host --faults none --time 2s --rate 400 --concurrency 8 --recovery 120s
      shows: lost-update
workload: append
nodes: 1
ports: [client, peer, missed, copy]
image: mariadb:11
install: {programs: [sh, mariadb-install-db, mariadbd, my_print_defaults, id, uname, tr, rm, mkdir, chown, chmod, cat, sed, dirname, basename, hostname], files: [/usr/share/mysql]}
start_timeout: 90s
# Each server has its own directory for temporary tables: one that starts deletes those that it finds.
node:
  needs: [mariadbd, mariadb-install-db]
  before:
    - - sh
      - -c
      - >-
        mariadb-install-db --no-defaults --user="$(id -un)" --datadir="$PWD/db" --tmpdir="$PWD" --auth-root-authentication-method=normal --skip-test-db --force
        --extra-file="$PWD/user.sql" >&2 && mkdir -p db/fallacy
  # The user is made once, and not at each start: a power cut during a grant may leave system tables with which the server does not start.
  files:
    user.sql: &user |
      replace into mysql.global_priv select '%', User, Priv from mysql.global_priv where User = 'root' and Host = 'localhost';
  argv:
    - sh
    - -c
    - 'exec mariadbd --no-defaults --user="$(id -un)" --datadir="$PWD/db" --tmpdir="$PWD" --socket="$PWD/s" --bind-address="$0" --port="$1" --innodb-lock-wait-timeout=2'
    - "{{host .Listen.client}}"
    - "{{port .Listen.client}}"
version: {command: [mariadbd, --version], match: 'Ver ([0-9][0-9.]*)'}
client: {protocol: mysql, database: fallacy}
x-galera: &galera
  nodes: 3
  workload: register
  promise: {append: snapshot-isolation, rw-register: snapshot-isolation} # between nodes only writes conflict
  one_address: true
  start_timeout: 120s
  node:
    # From bash on: for the script that copies a node's data to another one.
    needs: [mariadbd, mariadb-install-db, /usr/lib/galera/libgalera_smm.so, cp, touch, tail, bash, wsrep_sst_rsync, wsrep_sst_common, rsync, lsof, ps,
      awk, grep, find, xargs, cut, head, sleep, date, mktemp, nproc, mv, ls, wc, sync, readlink, tar, /usr/bin/env]
    user: unprivileged # rsync, which copies a node's data to another one, gives up root's rights
    before:
      - - sh
        - -c
        - >-
          mariadb-install-db --no-defaults --datadir="$PWD/db" --tmpdir="$PWD" --auth-root-authentication-method=normal --skip-test-db --force --extra-file="$PWD/user.sql" >&2
          && mkdir -p db/fallacy && cp grastate.dat gvwstate.dat db
    argv: [sh, start.sh]
    files:
      user.sql: *user
      # All begin as if they had been a cluster before, and were stopped when it was empty. So none has to be first, or to send
      # the others its data.
      grastate.dat: |
        # GALERA saved state
        version: 2.1
        uuid:    fa11acb0-0000-11f1-8000-000000000000
        seqno:   0
        safe_to_bootstrap: 0
      gvwstate.dat: |
        my_uuid: {{printf "fa11ac%02d-0000-11f1-8000-%012d" .Index .Index}}
        #vwbeg
        view_id: 3 fa11acb0-0000-11f1-8000-000000000001 1
        bootstrap: 0
        {{range .Nodes}}member: {{printf "fa11ac%02d-0000-11f1-8000-%012d" .Index .Index}} 0
        {{end}}#vwend
      # A node with a network of its own listens on all addresses, as by default. One that listens on a single address ends with
      # "Trying to add self addr" if it starts while the others still know that address from before a power cut.
      start.sh: |
        server() {
          mariadbd --no-defaults --datadir="$PWD/db" --tmpdir="$PWD" --socket="$PWD/s" --pid-file="$PWD/pid" --bind-address={{host .Listen.client}} --port={{port .Listen.client}} \
            --innodb-lock-wait-timeout=2 --innodb-buffer-pool-size=32M --innodb-log-file-size=16M --binlog-format=ROW --innodb-autoinc-lock-mode=2 "$@"
        }
        position=fa11acb0-0000-11f1-8000-000000000000:0
        if [ -e begun ]; then # its data say where it stands
          server --wsrep-recover --log-error="$PWD/recovered.log"
          position=$(sed -n 's/.*Recovered position: *//p' recovered.log | tail -n 1)
          rm recovered.log
        fi
        touch begun
        server --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-cluster-name=fallacy --wsrep-node-name={{.Node}} \
          --wsrep-cluster-address=gcomm://{{range .Nodes}}{{if gt .Index 1}},{{end}}{{if $.Shared}}{{.Listen.peer}}{{else}}{{.At.peer}}{{end}}{{end}} --wsrep-node-address={{host .Listen.peer}} \
          --wsrep-sst-method=rsync --wsrep-sst-receive-address={{.Listen.copy}} --wsrep-start-position="$position" \
          --wsrep-sync-wait={{if eq .Topology "galera-synced"}}7{{else}}0{{end}} \
          --wsrep-provider-options="gmcast.listen_addr=tcp://{{if .Shared}}{{.Listen.peer}}{{else}}0.0.0.0:{{port .Listen.peer}}{{end}};ist.recv_addr={{.Listen.missed}};gcache.size=32M"
    crash: ["mysqld got signal", "InnoDB: Assertion failure", "Inconsistency detected", "Node consistency compromised"]
    exits: ["failed to reach primary view"] # it gives up after half a minute without the others
topologies:
  galera:
    <<: *galera
    doc: "a Galera cluster with its usual settings: reads may be stale"
  galera-synced:
    <<: *galera
    doc: "the same with wsrep_sync_wait: reads wait for what was acknowledged before"
variants:
  repeatable-read:
    doc: the default isolation level, held to snapshot isolation
    workload: append
    anomalies: [lost-update, G-single-item, G-nonadjacent-item, G-single]
    client: {isolation: repeatable read}
    promise: {append: snapshot-isolation}
