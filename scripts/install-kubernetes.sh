#!/usr/bin/env bash
# kube-apiserver, kube-controller-manager and kubectl for the tests. Prints the directory that holds them.
# Debian has no API server, so they come from conda-forge, into the user's cache.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

version=1.34
programs=(kube-apiserver kube-controller-manager kubectl)
home=$PICSOU_CACHE/programs/kubernetes-$version

absent=$(missing "$PATH" "${programs[@]}")
if [ -z "$absent" ]; then
  dirname "$(command -v kube-apiserver)"
  exit
fi
lock_installation kubernetes
if [ -n "$(missing "$home/usr/bin" "${programs[@]}")" ]; then
  installer=$(command -v micromamba || command -v mamba || command -v conda) ||
    die "install micromamba, mamba or conda, or put these programs on PATH: $absent"
  say "installing Kubernetes $version into $home"
  rm -rf "$home"
  mkdir -p "$home"
  timeout 900 "$installer" create --yes --quiet --prefix "$home/usr" --override-channels --channel conda-forge \
    "kubernetes-server=$version" "kubernetes-client=$version" >&2 </dev/null
fi
"$home/usr/bin/kube-apiserver" --version >/dev/null || die "kube-apiserver does not run; remove $home, and try again"
link_from_cache kubernetes "$home"
echo "$home/usr/bin"
