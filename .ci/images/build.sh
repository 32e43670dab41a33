#!/bin/sh
# Builds the images that suite.yaml runs on simulated hosts, without a registry: servers as Debian packages them, and
# small ones of our own in Rust, and in C with musl. As root.
set -e
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT

# One image has all that come from Debian: their commands differ.
packages=haproxy,nginx-light,mariadb-server,memcached,rabbitmq-server,zookeeper,default-jre-headless,nodejs,postgresql,redis-server,python3-psycopg2
if [ "$(docker image inspect -f '{{.Comment}}' fallacy-ci-debian 2> /dev/null)" != "$packages" ]; then
	mmdebstrap --quiet --variant=required --include="$packages" \
		--dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' bookworm "$work/debian"
	tar -C "$work/debian" -c . | docker import -m "$packages" - fallacy-ci-debian
fi

mkdir -p "$work/musl/lib" "$work/musl/data"
musl-gcc -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -o "$work/musl/store" musl/store.c
cp -L /usr/lib/x86_64-linux-musl/libc.so "$work/musl/lib/ld-musl-x86_64.so.1"
tar -C "$work/musl" -c . | docker import -c 'CMD ["/store"]' -c 'EXPOSE 8080' - fallacy-ci-musl

export CARGO_TARGET_DIR="$work/target" CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0
cargo clippy -q --manifest-path tokio/Cargo.toml -- -D warnings
cargo build -q --manifest-path tokio/Cargo.toml
mkdir "$work/tokio"
cp "$work/target/debug/store" "$work/tokio/"
ldd "$work/tokio/store" | grep -o '/[^ ]*' | xargs cp -L --parents -t "$work/tokio"
tar -C "$work/tokio" -c . | docker import -c 'CMD ["/store"]' -c 'EXPOSE 8080' - fallacy-ci-tokio

javac -Xlint:all -Werror -d java java/Store.java
