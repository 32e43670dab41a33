#!/bin/sh
# admin.sh list|leave|join|compact ADDRESS [NAME|URL]: what etcd's administrator does.
set -e
ask() { curl --silent --show-error --fail --max-time 3 --data "$2" "$address/v3/$1"; }
what=$1 address=$2 argument=$3
case $what in
list) ask cluster/member/list '{}' ;;
join) ask cluster/member/add "{\"peerURLs\":[\"$argument\"]}" ;;
leave)
  id=$(ask cluster/member/list '{}' | tr '{' '\n' | sed -n "s/.*\"ID\":\"\([0-9]*\)\",\"name\":\"$argument\".*/\1/p")
  ask cluster/member/remove "{\"ID\":\"$id\"}" ;;
compact)
  revision=$(ask kv/range '{"key":"YQ=="}' | sed 's/.*"revision":"\([0-9]*\).*/\1/')
  ask kv/compaction "{\"revision\":\"$revision\"}" ;;
esac
