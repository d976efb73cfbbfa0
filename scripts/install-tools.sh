#!/usr/bin/env bash
# Installs whatever the tests need and a Debian machine lacks: a JDK, Maven, ShellCheck, iproute2, a container engine, etcd
# and Prometheus.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

packages=()
command -v javac >/dev/null || packages+=(default-jdk-headless)
command -v mvn >/dev/null || packages+=(maven)
command -v shellcheck >/dev/null || packages+=(shellcheck)
{ command -v ip && command -v tc; } >/dev/null || packages+=(iproute2)
[ ${#packages[@]} -eq 0 ] || install_packages "${packages[@]}"

scripts/install-engine.sh
[ -x scripts/install-etcd.sh ] || die "scripts/install-etcd.sh is missing: the etcd tests cannot run"
scripts/install-etcd.sh
scripts/install-prometheus.sh
