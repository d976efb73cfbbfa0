#!/usr/bin/env bash
# test-all.sh MAVEN_OPTION... runs the checks and every test, or the parts that PARTS names. A part that fails does not stop the
# later ones, so one run reports all failures.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

all="check modules system newer-etcd alone compose"
read -ra parts <<<"${PARTS:-$all}"
for part in "${parts[@]}"; do
  [[ " $all " == *" $part "* ]] || die "there is no part '$part'; there are: $all"
done

# run PART MAVEN_OPTION...
run() {
  local tests=(scripts/run-tests.sh "test-$1" "${@:2}") ordinary='-Dgroups=!alone & !newer-etcd'
  case "$1" in
    check) make check ;;
    modules) MODULES="libraries tools" "${tests[@]}" "$ordinary" ;;
    system) MODULES=system "${tests[@]}" "$ordinary" ;;
    newer-etcd) "${tests[@]}" -Dgroups=newer-etcd -Dpicsou.etcd="$(scripts/install-newer-etcd.sh)" ;;
    alone) JOBS=1 "${tests[@]}" -Dgroups=alone -Djunit.jupiter.execution.parallel.enabled=false ;;
    compose) make compose-check ;;
  esac
}

failed=()
for part in "${parts[@]}"; do
  began=$SECONDS
  run "$part" "$@" || failed+=("$part")
  say "$part took $((SECONDS - began)) s"
done

if [ "${#failed[@]}" -gt 0 ]; then
  scripts/failed-tests.sh
  die "these parts have failed: ${failed[*]}"
fi
