#!/usr/bin/env bash
# PostgreSQL, for the test of the change data capture recipe. Prints the directory that holds its programs.
# The server needs many libraries, so Debian's package is installed as root, and not just unpacked.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

if [ -z "$(missing "$PATH" initdb postgres psql)" ]; then
  dirname "$(command -v initdb)"
  exit
fi
shopt -s nullglob
servers=(/usr/lib/postgresql/*/bin/postgres)
if [ ${#servers[@]} -eq 0 ]; then
  install_packages postgresql
  servers=(/usr/lib/postgresql/*/bin/postgres)
fi
# Debian keeps these programs off PATH.
programs=$(dirname "${servers[-1]}")
mkdir -p .picsou/postgresql/usr
ln -sfn "$programs" .picsou/postgresql/usr/bin
echo "$programs"
