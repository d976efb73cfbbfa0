#!/usr/bin/env bash
# install-etcd-release.sh VERSION builds etcd, etcdctl and etcdutl, 3.6 or newer, into the user's cache, and prints their directory.
# It needs Go, because distributions package only one release.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

[[ "${1:-}" =~ ^3\.[0-9]+\.[0-9]+$ ]] || die "name a release of etcd, such as 3.6.17"
home=$PICSOU_CACHE/programs/etcd-$1

lock_installation "etcd-$1"
if [ ! -x "$home/etcd" ]; then
  command -v go >/dev/null || die "building etcd $1 needs Go on PATH"
  say "building etcd $1 in $home"
  mkdir -p "$home"
  cd "$home"
  # "go install" refuses etcd's modules, because they have replace directives.
  echo "module etcd" >go.mod
  timeout 900 go get go.etcd.io/etcd/{server,etcdctl,etcdutl}/v3@v"$1" >&2
  timeout 1800 go build -o . go.etcd.io/etcd/{server,etcdctl,etcdutl}/v3 >&2
  mv server etcd
fi
echo "$home"
