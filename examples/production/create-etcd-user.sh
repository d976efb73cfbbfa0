#!/usr/bin/env bash
# Creates the etcd user of docs/install.md, who may read and write all keys. Run it once for each cluster.
set -euo pipefail

if [ "$#" -lt 2 ]; then
  echo "Usage: $0 SECRETS_FILE ETCDCTL_OPTION..." >&2
  exit 2
fi

password=$(sed -n 's/^etcd\.password=//p' "$1")
: "${password:?$1 has no etcd.password}"
shift

etcdctl "$@" role add picsou
etcdctl "$@" role grant-permission picsou --prefix readwrite ''
etcdctl "$@" user add picsou --interactive=false <<<"$password"
etcdctl "$@" user grant-role picsou picsou
