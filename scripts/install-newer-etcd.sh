#!/usr/bin/env bash
# etcd, etcdctl and etcdutl, 3.5 or newer, for the tests that restore with --bump-revision. Prints the directory that holds them.
# Debian 12 and Ubuntu 24.04 have only 3.4, so the packages come from the next release of the distribution.
set -euo pipefail

suite=trixie
if grep -qs '^ID=ubuntu' /etc/os-release; then suite=resolute; fi
APT_SUITE=$suite exec "$(dirname "$0")/install-programs.sh" newer-etcd "etcdutl etcd etcdctl" etcd-server etcd-client
