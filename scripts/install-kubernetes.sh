#!/usr/bin/env bash
# kube-apiserver, kube-controller-manager and kubectl for the tests. Prints the directory that holds them.
# Debian has no API server, so they come from conda-forge, into .picsou/kubernetes of this checkout.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

version=1.34
programs=(kube-apiserver kube-controller-manager kubectl)
prefix=$PWD/.picsou/kubernetes/usr

# all_in PATH: whether every program is there.
all_in() {
  local program
  for program in "${programs[@]}"; do
    PATH=$1 command -v "$program" >/dev/null || return 1
  done
}

if all_in "$PATH"; then
  dirname "$(command -v kube-apiserver)"
  exit 0
fi
if ! all_in "$prefix/bin"; then
  installer=$(command -v micromamba || command -v mamba || command -v conda) ||
    die "install micromamba, mamba or conda; or put these on PATH yourself: ${programs[*]}"
  say "installing Kubernetes $version"
  rm -rf "$prefix"
  timeout 900 "$installer" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
    "kubernetes-server=$version" "kubernetes-client=$version" >&2 </dev/null
  "$prefix/bin/kube-apiserver" --version >/dev/null || die "$prefix/bin/kube-apiserver does not run on this machine"
fi
echo "$prefix/bin"
