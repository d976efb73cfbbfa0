#!/usr/bin/env bash
# install-tools.sh provides what `make test` needs besides a JDK and Maven, which is etcd. It needs no root.
# install-tools.sh --all also provides what `make test-all` needs, and installs Debian packages as root for that.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

# require PROGRAM... names all missing programs at once.
require() {
  local absent
  absent=$(missing "$PATH${JAVA_HOME:+:$JAVA_HOME/bin}" "$@")
  [ -z "$absent" ] || die "the tests need these programs on PATH: $absent"
}

install_for_test() {
  if command -v apt-get >/dev/null; then
    require javac mvn
  else
    require javac mvn etcd etcdctl
  fi
  scripts/install-etcd.sh >/dev/null
  # From etcd 3.6 on, only etcdutl restores a snapshot.
  if command -v etcd >/dev/null && [[ "$(etcd --version)" != "etcd Version: 3."[45].* ]]; then require etcdutl; fi
}

install_for_test_all() {
  say "make test-all needs root or passwordless sudo: to install the Debian packages that are missing, to start a container" \
    "engine and build its images unless one is running and can pull them, and to shape networks. make test needs no root."
  [ "$(id -u)" -eq 0 ] || sudo -n true 2>/dev/null || die "this user is not root, and has no passwordless sudo"
  if command -v apt-get >/dev/null; then
    local packages=()
    require javac mvn
    command -v git >/dev/null || packages+=(git)
    dpkg -s libpopt0 >/dev/null 2>&1 || packages+=(libpopt0) # logrotate needs it.
    [ -z "$(missing "$PATH" ip tc)" ] || packages+=(iproute2)
    [ ${#packages[@]} -eq 0 ] || install_packages "${packages[@]}"
    scripts/install-engine.sh
    scripts/install-newer-etcd.sh >/dev/null
  else
    require javac mvn etcd etcdctl etcdutl shellcheck git ip tc docker prometheus logrotate
  fi
  scripts/install-postgresql.sh >/dev/null
  scripts/install-prometheus.sh >/dev/null
  scripts/install-logrotate.sh >/dev/null
  scripts/install-kubernetes.sh >/dev/null
}

case "$*" in
  "") ;;
  --all) install_for_test_all ;;
  *) die "usage: install-tools.sh [--all]" ;;
esac
install_for_test
