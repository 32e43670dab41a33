#!/bin/sh
# Installs a release of fallacy, with the programs that it runs beside itself.
#
#   sh install.sh [VERSION]
#
# VERSION is a tag such as v1.2.3, by default the latest release. The programs are put into
# $FALLACY_DIR, by default /usr/local/bin if that can be written, or else ~/.local/bin.
# $FALLACY_RELEASES is where releases are, if not on GitHub: a URL, or a directory with one release.
set -eu

version=${1:-latest}
releases=${FALLACY_RELEASES:-https://github.com/fallacy-dev/fallacy/releases}

fail() {
	echo "install.sh: $*" >&2
	exit 1
}

system=$(uname -s | tr '[:upper:]' '[:lower:]')
case $(uname -m) in
x86_64 | amd64) machine=amd64 ;;
aarch64 | arm64) machine=arm64 ;;
*) fail "there is no release for $(uname -m): build it with Go, go install github.com/fallacy-dev/fallacy/cmd/fallacy@latest" ;;
esac
case $system in
linux | darwin) ;;
*) fail "there is no release for $system: fallacy runs on Linux and macOS" ;;
esac

dir=${FALLACY_DIR:-/usr/local/bin}
if [ -z "${FALLACY_DIR:-}" ] && ! [ -w "$dir" ]; then
	dir=$HOME/.local/bin
fi
mkdir -p "$dir"
dir=$(CDPATH='' cd -- "$dir" && pwd)

name=fallacy-$system-$machine.tar.gz
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
get() {
	if [ -d "$releases" ]; then
		cp "$releases/$1" "$work/$1"
		return
	fi
	case $version in
	latest) url=$releases/latest/download/$1 ;;
	*) url=$releases/download/$version/$1 ;;
	esac
	if command -v curl >/dev/null; then
		curl -fsSL --retry 3 -o "$work/$1" "$url"
	elif command -v wget >/dev/null; then
		wget -q -O "$work/$1" "$url"
	else
		fail "install curl or wget"
	fi || fail "$url cannot be had: is there a release $version?"
}
get SHA256SUMS
get "$name"

cd "$work"
grep " $name\$" SHA256SUMS >sum || fail "SHA256SUMS does not have $name"
if command -v sha256sum >/dev/null; then
	sha256sum -c sum >/dev/null
else
	shasum -a 256 -c sum >/dev/null
fi || fail "$name is damaged: its SHA-256 differs"
tar -xzf "$name"
for program in fallacy fallacy-parquet fallacy-bucket fallacy-registry fallacy-kafka fallacy-mongodb; do
	[ -e "fallacy/$program" ] || continue # an older release has fewer
	cp "fallacy/$program" "$dir/.$program.new"
	mv -f "$dir/.$program.new" "$dir/$program"
done
"$dir/fallacy" --version
case :$PATH: in
*:"$dir":*) ;;
*) echo "$dir is not in PATH" ;;
esac
