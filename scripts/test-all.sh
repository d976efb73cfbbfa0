#!/usr/bin/env bash
# test-all.sh MAVEN_OPTION... runs the checks and every test, or the parts that PARTS names. A part that fails does not stop the
# later ones, so one run reports all failures.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

# Each of the two lists covers every test once.
by_subject="protocol etcd connect pair life-cycle release bench"
by_environment="modules system newer-etcd alone"
all="check $by_subject $by_environment compose"
read -ra parts <<<"${PARTS:-check $by_subject compose}"
for part in "${parts[@]}"; do
  [[ " $all " == *" $part "* ]] || die "there is no part '$part'; there are: $all"
done
classes=$(scripts/list-tests.sh)

# run_in ENVIRONMENT NAME MAVEN_OPTION... runs the tests that need this environment.
run_in() {
  local tests=(scripts/run-tests.sh "test-$2" "${@:3}")
  case "$1" in
    ordinary) "${tests[@]}" '-Dgroups=!alone & !newer-etcd' ;;
    newer-etcd) "${tests[@]}" -Dgroups=newer-etcd -Dpicsou.etcd="$(scripts/install-newer-etcd.sh)" ;;
    alone) JOBS=1 "${tests[@]}" -Dgroups=alone -Djunit.jupiter.execution.parallel.enabled=false ;;
  esac
}

# run_subject SUBJECT MAVEN_OPTION... excludes the other subjects' classes, so that a class that the list misses still runs.
run_subject() {
  local excludes=$PWD/target/test-$1.excludes subject file files=() tag status=0
  local options=("${@:2}" "-Dsurefire.excludesFile=$excludes" "-Dfailsafe.excludesFile=$excludes")
  mkdir -p target
  # The file replaces Maven's default, which excludes nested classes.
  echo "**/*\$*" >"$excludes"
  while read -r subject file; do
    if [ "$subject" = "$1" ]; then files+=("$file"); else echo "${file#*/src/test/java/}"; fi
  done <<<"$classes" >>"$excludes"

  run_in ordinary "$1" "${options[@]}" || status=1
  for tag in newer-etcd alone; do
    if grep -qF "@Tag(\"$tag\")" "${files[@]}"; then run_in "$tag" "$1-$tag" "${options[@]}" || status=1; fi
  done
  return "$status"
}

# run PART MAVEN_OPTION...
run() {
  case "$1" in
    check) make check ;;
    compose) make compose-check ;;
    modules) MODULES="libraries tools" run_in ordinary "$@" ;;
    system) MODULES=system run_in ordinary "$@" ;;
    newer-etcd | alone) run_in "$1" "$@" ;;
    *) run_subject "$@" ;;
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
