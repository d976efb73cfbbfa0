#!/usr/bin/env bash
# Prints the reports of the test classes that have failed in this checkout. It also saves them in the cache, which outlives
# the temporary clone of a CI run.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

saved="$PICSOU_CACHE/failed-tests.txt"
mkdir -p "$PICSOU_CACHE"
find . -path '*/target/*-reports/*.txt' -exec grep -qE '<<< (FAILURE|ERROR)!' {} \; -exec cat {} \; | tee "$saved"
if [ -s "$saved" ]; then
  say "the reports of the failed tests are saved in $saved"
else
  say "no test has reported a failure"
fi
