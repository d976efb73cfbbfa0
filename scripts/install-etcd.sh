#!/usr/bin/env bash
# etcd and etcdctl, 3.4 or newer, for the demo and the tests. Prints the directory that holds them.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

directory=$(scripts/install-programs.sh etcd "etcd etcdctl" etcd-server etcd-client)

# Ubuntu 22.04 packages 3.3. etcdctl has this option only in version 2 of its API, which is its default before 3.4.
too_old='^etcd(ctl)? [Vv]ersion:? ((2|3\.[0-3])\.[0-9.]+)'
for name in etcd etcdctl; do
  program=$(PATH=$PATH:$directory command -v "$name")
  if [[ $("$program" --version 2>/dev/null) =~ $too_old ]]; then
    die "$program has version ${BASH_REMATCH[2]}. Put etcd 3.4 or newer first on PATH (https://github.com/etcd-io/etcd/releases)."
  fi
done
echo "$directory"
