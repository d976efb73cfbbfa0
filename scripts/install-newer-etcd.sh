#!/usr/bin/env bash
# etcd, etcdctl and etcdutl of a supported release, for the tests that resemble production. Prints the directory that holds them.
# It builds them unless PATH has that release or a newer one.
set -euo pipefail

release=3.6.17

if directory=$(command -v etcdutl) && directory=${directory%/*} && [[ -x "$directory/etcd" && -x "$directory/etcdctl" ]]; then
  installed=$("$directory/etcd" --version | sed -n 's/^etcd Version: //p')
  if printf '%s\n' "$release" "$installed" | sort -C -V; then
    echo "$directory"
    exit
  fi
fi
exec "$(dirname "$0")/install-etcd-release.sh" "$release"
