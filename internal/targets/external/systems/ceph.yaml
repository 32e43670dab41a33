# Ceph: a description like those of users. Copy it to test another version, or other settings.
name: ceph
doc: |
  Ceph, an object store, over S3

  Every node is a monitor, an OSD with BlueStore on a file, and a gateway. An object has three replicas, of which two have to be up.

  A put that loses a race with another one is acknowledged and dropped, as if it had been overwritten at once. That cannot be if the
  other one was conditional: the workload register finds it without any fault. --without cas leaves conditional puts out.
record:
  package: "Debian: ceph-mon, ceph-osd and radosgw"
  own: ceph, ceph-mon, ceph-osd and radosgw in PATH
  versions: ["16.2.15"]
  promises:
    - says: a read has every write that was acknowledged before it
      source: https://docs.ceph.com/en/squid/dev/radosgw/bucket_index/
      run: ceph --without cas --on docker --image host --faults pause:one --time 12s --fault-time 1500ms --op-timeout 5s --rate 30 --recovery 120s
workload: register
nodes: 3
ports: [client, mon]
one_address: true
start_timeout: 180s
install:
  programs: [sh, bash, mkdir, /usr/bin/python3, ceph, ceph-conf, ceph-mon, ceph-osd, monmaptool, radosgw, radosgw-admin]
  files: [/usr/lib/python3/dist-packages, /usr/lib/x86_64-linux-gnu/ceph, /usr/lib/x86_64-linux-gnu/rados-classes]
node:
  needs: [bash, ceph, ceph-mon, ceph-osd, radosgw]
  env: {CEPH_CONF: "{{.Dir}}/ceph.conf"}
  before:
    - [mkdir, mon, osd, run]
    - [sh, -c, 'monmaptool --create --fsid fa11acb0-0000-4000-8000-000000000000 {{range .Nodes}}--addv {{.Name}} "[v2:{{.Listen.mon}}]" {{end}}monmap']
    - [ceph-mon, --mkfs, -i, "{{.Node}}", --monmap, monmap]
  argv: [bash, start.sh]
  files:
    # If one of the three ends, the node does.
    start.sh: |
      osd={{add .Index -1}} uuid={{printf "fa11acb0-0000-4000-8000-%012d" .Index}}
      ceph-mon -f -i {{.Node}} &
      if [ ! -e osd/ready ]; then
        ceph osd new $uuid $osd && ceph-osd --mkfs -i $osd --osd-uuid $uuid || exit
      fi
      ceph-osd -f -i $osd &
      radosgw -f -n client.rgw.{{.Node}} --rgw-frontends="beast endpoint={{.Listen.client}}" &
      wait -n
    ceph.conf: |
      [global]
      fsid = fa11acb0-0000-4000-8000-000000000000
      mon_host = {{range .Nodes}}{{if gt .Index 1}},{{end}}[v2:{{.Listen.mon}}]{{end}}
      public_addr = {{host .Listen.mon}}
      cluster_addr = {{host .Listen.mon}}
      ms_bind_msgr1 = false
      ms_async_op_threads = 1
      auth_cluster_required = none
      auth_service_required = none
      auth_client_required = none
      # Without keys nothing can be encrypted, which the gateway would ask for.
      ms_mon_client_mode = crc
      run_dir = {{.Dir}}/run
      crash_dir = {{.Dir}}/run
      admin_socket =
      log_file =
      mon_cluster_log_to_file = false
      log_to_stderr = true
      debug_rocksdb = 0
      debug_bluestore = -1
      debug_bluefs = 0
      debug_bdev = 0
      debug_freelist = 0
      debug_rgw = 0
      mon_data = {{.Dir}}/mon
      mon_data_avail_crit = 1
      paxos_propose_interval = 0.1
      osd_data = {{.Dir}}/osd
      bluestore_block_size = 1073741824
      osd_pool_default_size = {{if lt (len .Nodes) 3}}{{len .Nodes}}{{else}}3{{end}}
      osd_pool_default_pg_num = 4
      osd_pool_default_pg_autoscale_mode = off
      osd_crush_chooseleaf_type = 0
      osd_heartbeat_interval = 1
      osd_heartbeat_grace = 4
      mon_osd_min_down_reporters = 1
      mon_osd_reporter_subtree_level = osd
      rgw_thread_pool_size = 16
  crash: ['\*\*\* Caught signal', 'FAILED ceph_assert']
setup:
  - {http: "http://{{.Public.client}}/", each: true}
  - exec: [sh, -c, 'radosgw-admin user create --uid=fallacy --display-name=fallacy --access-key=fallacy --secret=fallacy || radosgw-admin user info --uid=fallacy']
ready: {http: "http://{{.Public.client}}/"}
version: {exec: [ceph-osd, --version], match: 'version (\S+)'}
client: {protocol: s3, user: fallacy, password: fallacy}
