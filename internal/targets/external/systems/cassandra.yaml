# Cassandra: a description like those of users. Copy it to test another version, or other settings.
name: cassandra
doc: |
  Cassandra, a cluster

  It runs from Cassandra's own archive, unpacked in the directory that CASSANDRA_HOME names (otherwise /opt/cassandra), with java
  in PATH. A single node is --topology single.

  Registers are written by lightweight transactions, which Cassandra promises to be linearizable. With --bug plain they are
  written and read at QUORUM, which its manual calls strong as well: of two writes the one with the later time stamp stays, and
  one that was acknowledged vanishes behind that of a node whose clock is ahead.

  Nodes take half a minute and more to serve again: --quiet-time 15s --recovery 120s leaves them the time.
record:
  package: Cassandra's archive
  image: cassandra:5.0
  own: the directory in CASSANDRA_HOME
  versions: ["5.0.9"]
  promises:
    - says: lightweight transactions are linearizable
      source: https://docs.datastax.com/en/cassandra/2.1/cassandra/dml/dml_ltwt_transaction_c.html
      run: cassandra --on sim --faults clock --time 4s --quiet-time 300ms --fault-time 500ms --op-timeout 3s --rate 50 --recovery 120s
    - says: consistency can be tuned to be strong in the sense of CAP
      source: https://docs.datastax.com/en/cassandra/2.1/cassandra/dml/dml_tunable_consistency_c.html
      run: cassandra --bug plain --on sim --faults clock --time 4s --quiet-time 300ms --fault-time 500ms --op-timeout 3s --rate 50 --recovery 120s
      shows: nonlinearizable
workload: register
nodes: 3
ports: [client, storage]
one_address: true
start_timeout: 300s
slow_restart: true
inherit: [CASSANDRA_HOME]
install: {programs: [sh, java, ls], files: ["${CASSANDRA_HOME:-/opt/cassandra}/lib"]}
node:
  needs: [java, "${CASSANDRA_HOME:-/opt/cassandra}/lib"]
  argv: [sh, start.sh]
  files:
    start.sh: |
      home=${CASSANDRA_HOME:-/opt/cassandra}
      # The number stands for a network interface, which it would otherwise look for.
      exec java @java.options -Dcassandra.unsafe.timeuuidnode={{.Index}} -cp "$home/lib/*" org.apache.cassandra.service.CassandraDaemon
    java.options: |
      # Small, for three nodes on one machine.
      -Xms160m -Xmx160m -Xss256k -XX:+UseSerialGC -XX:MaxDirectMemorySize=64m -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=1
      -XX:+ExitOnOutOfMemoryError -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
      -Dcassandra.config=file:cassandra.yaml -Dcassandra.storagedir=. -Dcassandra-foreground=yes -Dlogback.configurationFile=logback.xml
      -Dcassandra.ring_delay_ms=2000 -Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.superuser_setup_delay_ms=2000
      # What Cassandra asks of Java 17 (conf/jvm17-server.options).
      -Djdk.attach.allowAttachSelf=true -Dio.netty.tryReflectionSetAccessible=true
      --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED
      --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED
      --add-exports=java.base/sun.nio.ch=ALL-UNNAMED
      --add-exports=java.base/java.lang.ref=ALL-UNNAMED
      --add-exports=java.base/jdk.internal.util=ALL-UNNAMED
      --add-exports=java.management.rmi/com.sun.jmx.remote.internal.rmi=ALL-UNNAMED
      --add-exports=java.rmi/sun.rmi.registry=ALL-UNNAMED
      --add-exports=java.rmi/sun.rmi.server=ALL-UNNAMED
      --add-exports=java.sql/java.sql=ALL-UNNAMED
      --add-exports=jdk.unsupported/sun.misc=ALL-UNNAMED
      --add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED
      --add-opens=java.base/java.lang.module=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.loader=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.ref=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.reflect=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.math=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.module=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.util.jar=ALL-UNNAMED
      --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
      --add-opens=java.base/java.io=ALL-UNNAMED
      --add-opens=java.base/java.nio=ALL-UNNAMED
      --add-opens=java.base/java.util=ALL-UNNAMED
      --add-opens=java.base/java.util.concurrent=ALL-UNNAMED
      --add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED
      --add-opens=java.base/java.lang=ALL-UNNAMED
      --add-opens=java.base/java.math=ALL-UNNAMED
      --add-opens=java.base/java.lang.reflect=ALL-UNNAMED
      --add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED
    logback.xml: |
      <configuration>
        <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%-5level [%thread] %date{ISO8601} %F:%L - %msg%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="OUT"/></root>
      </configuration>
    cassandra.yaml: |
      cluster_name: fallacy
      partitioner: org.apache.cassandra.dht.Murmur3Partitioner
      num_tokens: 1
      auto_bootstrap: false
      listen_address: {{host .Listen.storage}}
      storage_port: {{port .Listen.storage}}
      rpc_address: {{host .Listen.client}}
      native_transport_port: {{port .Listen.client}}
      endpoint_snitch: SimpleSnitch
      seed_provider:
        - class_name: org.apache.cassandra.locator.SimpleSeedProvider
          parameters: [{seeds: '{{join "," (.Nodes.At "storage")}}'}] # all, so that each may start alone
      paxos_variant: v2
      commitlog_sync: batch
      commitlog_segment_size: 4MiB
      commitlog_total_space: 64MiB
      memtable_heap_space: 32MiB
      memtable_offheap_space: 32MiB
      file_cache_size: 32MiB
      networking_cache_size: 16MiB
      key_cache_size: 0MiB
      concurrent_reads: 4
      concurrent_writes: 4
      concurrent_counter_writes: 4
      read_request_timeout: 2s
      write_request_timeout: 2s
      cas_contention_timeout: 1s
  crash:
    - Exiting due to error while processing
    - Exception encountered during startup
    - JVM state determined to be unstable
    - java.lang.OutOfMemoryError
version: {exec: [sh, -c, 'ls "${CASSANDRA_HOME:-/opt/cassandra}/lib"'], match: '(?:apache-cassandra|cassandra-all)-([0-9.]+[0-9])'}
client: {protocol: cql}
topologies:
  single: {doc: a node by itself, nodes: 1, client: {replicas: 1}}
variants:
  plain:
    doc: "reads and writes at QUORUM: the latest time stamp wins, and a clock that is ahead makes it"
    workload: register
    faults: [clock]
    anomalies: [nonlinearizable]
    client: {consistency: quorum}
