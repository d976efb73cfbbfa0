#!/usr/bin/env bash
# Creates the etcd user of docs/install.md, who may read and write all keys. Run it once for each cluster.
set -euo pipefail
export LC_ALL=C

if [ "$#" -lt 2 ]; then
  echo "Usage: $0 SECRETS_FILE ETCDCTL_OPTION..." >&2
  exit 2
fi

password=$("$(dirname "$0")/read-secret.sh" "$1" etcd.password)
shift

# The password stays off the command line. etcdctl reads only one word from a pipe, but whole lines at its prompts.
if [[ $password =~ ^[[:graph:]]+$ ]]; then
  etcdctl "$@" user add picsou --interactive=false <<<"$password"
else
  printf '%s\n' "$password" "$password" | etcdctl "$@" user add picsou
fi
etcdctl "$@" role add picsou
etcdctl "$@" role grant-permission picsou --prefix readwrite ''
etcdctl "$@" user grant-role picsou picsou
