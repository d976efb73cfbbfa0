#!/usr/bin/env bash
# install-etcd-release.sh VERSION builds etcd, etcdctl and etcdutl, 3.6 or newer, into the user's cache, and prints their directory.
# Distributions package only one release, so it uses Go: the one on PATH, which must be 1.21 or newer, or else a packaged one.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

[[ "${1:-}" =~ ^3\.[0-9]+\.[0-9]+$ ]] || die "name a release of etcd, such as 3.6.17"
home=$PICSOU_CACHE/programs/etcd-$1

# Prints the directory of a Go that can download the toolchain that etcd asks for. That of Debian 12 is too old.
install_go() {
  local suite=trixie version=1.24
  if grep -qs '^ID=ubuntu' /etc/os-release; then suite=noble version=1.22; fi
  APT_SUITE=$suite scripts/install-programs.sh go go golang-go "golang-$version-go" "golang-$version-src"
}

lock_installation "etcd-$1"
if [ ! -x "$home/etcd" ]; then
  PATH=$(install_go):$PATH
  export GOTOOLCHAIN=auto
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
