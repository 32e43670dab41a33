# HDFS: a description like those of users. Copy it to test another version, or other settings.
name: hdfs
doc: |
  Hadoop's HDFS, a NameNode and its DataNodes

  It runs from Hadoop's own archive, unpacked in the directory that HADOOP_HOME names (otherwise /opt/hadoop), with java in PATH.
  The first node is the NameNode. A read of the set reads every file: --rate 10 --op-timeout 10s.

  DataNodes sync a file before it is closed, as hsync has them do. With --bug unsynced, which is the default of HDFS, they only have it in
  memory, as after hflush, and it is gone when all of them lose power.
record:
  package: Hadoop's archive
  own: the directory in HADOOP_HOME
  versions: ["3.4.3"]
  promises:
    - says: with SYNC_BLOCK a block is on disk when it is closed
      source: https://github.com/apache/hadoop/blob/trunk/hadoop-common-project/hadoop-common/src/main/java/org/apache/hadoop/fs/CreateFlag.java
      run: hdfs --on sim --plan examples/plans/power-cut.json --time 10s --rate 6 --concurrency 2 --op-timeout 10s --recovery 120s
    - says: without SYNC_BLOCK or hsync it need not be
      source: https://github.com/apache/hadoop/blob/trunk/hadoop-common-project/hadoop-common/src/main/java/org/apache/hadoop/fs/CreateFlag.java
      run: hdfs --bug unsynced --on sim --plan examples/plans/power-cut.json --time 10s --rate 6 --concurrency 2 --op-timeout 10s --recovery 120s
      shows: lost
workload: set
nodes: 4
ports: [client, ipc, data]
one_address: true
start_timeout: 180s
slow_restart: true
inherit: [HADOOP_HOME]
install: {programs: [sh, java, bash, chmod, df, id, ls, stat], files: ["${HADOOP_HOME:-/opt/hadoop}/share/hadoop"]}
node:
  needs: [java, "${HADOOP_HOME:-/opt/hadoop}/share/hadoop/hdfs"]
  files:
    # Without noOptimize the library behind WebHDFS does not start on Java 17.
    start.sh: |
      jars=${HADOOP_HOME:-/opt/hadoop}/share/hadoop
      class=$1
      shift
      exec java -Xmx96m -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Dlog4j.configuration=file:log4j.properties \
        -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dcom.sun.xml.bind.v2.bytecode.ClassTailor.noOptimize=true \
        -cp "$jars/hdfs/*:$jars/hdfs/lib/*:$jars/common/*:$jars/common/lib/*" "org.apache.hadoop.hdfs.server.$class" -conf site.xml "$@"
    # The web servers do not start without a directory for their pages.
    src/main/webapps/hdfs/none: ""
    src/main/webapps/datanode/none: ""
    log4j.properties: |
      log4j.rootLogger=INFO,out
      log4j.appender.out=org.apache.log4j.ConsoleAppender
      log4j.appender.out.layout=org.apache.log4j.PatternLayout
      log4j.appender.out.layout.ConversionPattern=%d{ISO8601} %p %c{1}: %m%n
      log4j.logger.http.requests=WARN
    # Without safemode.threshold-pct, blocks that are lost keep the NameNode from ever serving again.
    site.xml: |
      <configuration>
      <property><name>fs.defaultFS</name><value>hdfs://{{(index .Nodes 0).Listen.ipc}}</value></property>
      <property><name>hadoop.tmp.dir</name><value>{{.Dir}}/data</value></property>
      <property><name>dfs.namenode.http-address</name><value>{{.Listen.client}}</value></property>
      <property><name>dfs.namenode.datanode.registration.ip-hostname-check</name><value>false</value></property>
      <property><name>dfs.namenode.safemode.extension</name><value>0</value></property>
      <property><name>dfs.namenode.safemode.threshold-pct</name><value>0</value></property>
      <property><name>dfs.namenode.heartbeat.recheck-interval</name><value>2000</value></property>
      <property><name>dfs.heartbeat.interval</name><value>1</value></property>
      <property><name>dfs.datanode.hostname</name><value>{{host .Listen.client}}</value></property>
      <property><name>dfs.datanode.address</name><value>{{.Listen.data}}</value></property>
      <property><name>dfs.datanode.ipc.address</name><value>{{.Listen.ipc}}</value></property>
      <property><name>dfs.datanode.http.address</name><value>{{.Listen.client}}</value></property>
      <property><name>dfs.client.block.write.replace-datanode-on-failure.policy</name><value>NEVER</value></property>
      <property><name>dfs.client.socket-timeout</name><value>2000</value></property>
      <property><name>dfs.client.retry.window.base</name><value>10</value></property>
      <property><name>dfs.permissions.enabled</name><value>false</value></property>
      <property><name>fs.getspaceused.classname</name><value>org.apache.hadoop.fs.DFCachingGetSpaceUsed</value></property>
      <property><name>hadoop.security.group.mapping</name><value>org.apache.hadoop.security.NullGroupsMapping</value></property>
      </configuration>
  crash: ["Exiting with status [1-9]", "Failed to start namenode", "java.lang.OutOfMemoryError"]
version: {exec: [sh, -c, 'echo "${HADOOP_HOME:-/opt/hadoop}"/share/hadoop/hdfs/hadoop-hdfs-*'], match: 'hadoop-hdfs-([0-9.]+[0-9])'}
client: {protocol: webhdfs}
roles:
  - name: namenode
    nodes: 1
    node:
      before: [sh, start.sh, namenode.NameNode, -format, -nonInteractive, -clusterId, fallacy]
      argv: [sh, start.sh, namenode.NameNode]
    ready:
      http: "http://{{.Public.client}}/jmx?get=Hadoop:service=NameNode,name=FSNamesystemState::NumLiveDataNodes"
      match: '"NumLiveDataNodes" : {{len .Others}}\b'
  - name: datanode
    aside: true
    node: {argv: [sh, start.sh, datanode.DataNode]}
    ready:
      http: "http://{{.Public.client}}/jmx?get=Hadoop:service=DataNode,name=DataNodeInfo::BPServiceActorInfo"
      match: 'ActorState\W+RUNNING'
variants:
  unsynced:
    doc: files are flushed and closed, and not synced
    workload: set
    faults: ["power:all"]
    anomalies: [lost]
    client: {sync: never}
