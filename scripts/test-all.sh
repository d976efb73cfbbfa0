#!/usr/bin/env bash
# test-all.sh MAVEN_OPTION... runs every test. A stage that fails does not stop the later ones, so one run reports all failures.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

failed=()

stage() {
  scripts/run-tests.sh "$@" || failed+=("$1")
}

stage test-all -Dgroups='!alone & !newer-etcd' "$@"
stage test-newer-etcd -Dgroups=newer-etcd -Dpicsou.etcd="$(scripts/install-newer-etcd.sh)" "$@"
JOBS=1 stage test-alone -Dgroups=alone -Djunit.jupiter.execution.parallel.enabled=false "$@"
scripts/compose.sh check || failed+=(compose)

if [ "${#failed[@]}" -gt 0 ]; then
  scripts/failed-tests.sh
  die "these stages have failed: ${failed[*]}"
fi
