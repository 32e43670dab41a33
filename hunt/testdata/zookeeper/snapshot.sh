#!/bin/sh
# Shows that ZooKeeper does not start again when its first snapshot is empty, though its log has
# every write. That snapshot is never synced, so that a power cut leaves it like that.
#
#   apt-get install libzookeeper-java && sh snapshot.sh                  3.8.0, of Debian 12
#   CLASSPATH='apache-zookeeper-3.8.0-bin/lib/*' sh snapshot.sh          a release of its makers
set -e
export CLASSPATH="${CLASSPATH:-/usr/share/java/slf4j-simple.jar:/usr/share/java/*}"
dir=$(mktemp -d)
server=
trap 'kill -9 $server 2>/dev/null; rm -rf "$dir"' EXIT

start() {
	java -Dzookeeper.admin.enableServer=false -Dorg.slf4j.simpleLogger.logFile=System.out org.apache.zookeeper.server.ZooKeeperServerMain 22181 "$dir/data" >"$dir/log" 2>&1 &
	server=$!
}

start
for _ in 1 2 3 4 5 6 7 8 9 10; do
	java org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1:22181 create /written x 2>&1 | tee "$dir/client" | grep 'Created /written' && break
	sleep 1
done
kill -9 $server
wait $server 2>/dev/null || true
ls -s "$dir/data/version-2"
: >"$dir/data/version-2/snapshot.0" # what a power cut leaves of a file that was not synced
start
wait $server && code=0 || code=$?
echo "started again, it ended with exit code $code:"
grep -m 1 'Something is broken' "$dir/log" || tail -n 5 "$dir/log"
