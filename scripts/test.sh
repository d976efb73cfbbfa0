#!/usr/bin/env bash
# test.sh SUITE runs a suite of tests, which CONTRIBUTING.md describes.
# test.sh run NAME MAVEN_OPTION... runs selected tests, test.sh list prints the subject of each class, and test.sh failed prints the last failures.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

# Shortens Maven's output for the terminal. The stack trace of an error continues up to Maven's next line.
show_progress() {
  local line in_error=false
  while IFS= read -r line; do
    case "$line" in
      *'[ERROR]'*) in_error=true ;;
      *'[INFO]'* | *'[WARNING]'*) in_error=false ;;
    esac
    if "$in_error" || [[ "$line" == *'Tests run: '*' in '* ]]; then echo "$line"; fi
  done
}

# elements NAME GREP_OPTION finds the XML elements of that name in the reports of this run.
elements() {
  find . -path '*/target/*-reports/TEST-*.xml' -newer "$started" -exec grep -aE "$2" "^ *<($1)[ />]" {} + || true
}

# run_tests NAME MAVEN_OPTION... runs `mvn verify`, and prints one line for each test class, the failures, the slowest classes and a total.
# Maven's whole output goes to target/NAME.log. JOBS=1 runs one test class at a time.
# MODULES selects among "libraries" (with the plugins and the simulator), "tools" and "system" (integration-tests).
#
# Maven continues after a failed test, so that one run reports all failures, and the XML reports say whether there were any.
# Its exit code covers everything else, such as a compiler error or a crashed test JVM.
# If CI is set, a skipped test fails the run, unless MAY_SKIP names its class.
run_tests() {
  log=target/$1.log
  started=target/$1.started
  shift
  jobs=${JOBS:-2}
  options=(-B -ntp -T"$jobs" -Dtest.forks="$jobs" -Dmaven.test.failure.ignore --fail-at-end "$@")
  for group in libraries tools system; do
    [[ " ${MODULES:-$group} " == *" $group "* ]] || options+=("-Dskip.$group")
  done

  # In a module without selected tests, Failsafe would report the failures of an earlier run.
  rm -f {.,lib,packaging,tools}/*/target/failsafe-reports/failsafe-summary.xml
  mkdir -p target
  touch "$started"
  say "Maven's output goes to $log, and that of each test class to MODULE/target/*-reports"
  status=0
  mvn verify "${options[@]}" 2>&1 | tee "$log" | show_progress || status=$?

  echo "The slowest classes:"
  sed -n 's/.*Tests run: .*Time elapsed: \([0-9.,]*\) s.* in \(.*\)/\1 \2/p' "$log" | tr -d , | LC_ALL=C sort -rn |
    awk 'NR <= 20 { printf "%6d s  %s\n", $1, $2 }'

  while IFS=: read -r report element; do
    class=${report%.xml}
    class=${class##*.}
    say "$class has skipped a test: ${element#*Exception: }"
    if [[ -n "${CI:-}" && " ${MAY_SKIP:-} " != *" $class "* ]]; then
      say "this fails the run, because CI is set and MAY_SKIP does not name $class"
      status=1
    fi
  done < <(elements skipped -Hm1)

  failed=$(elements 'failure|error' -h | wc -l)
  skipped=$(elements skipped -h | wc -l)
  passed=$(($(elements testcase -h | wc -l) - failed - skipped))
  printf '%d passed, %d failed, %d skipped, in %d s\n' "$passed" "$failed" "$skipped" "$SECONDS"
  ((status == 0 && failed == 0)) || die "the tests have not passed; see $log"
  ((passed > 0)) || die "no test has run; check the selection"
}

# Prints a line for each test class: its subject, which is a part of `make test SUITE=all`, and its source file.
list_tests() {
  find {.,lib,packaging,tools}/*/src/test/java -name '*Test.java' -o -name '*IT.java' | sort | while IFS= read -r file; do
    file=${file#./}
    # The first match counts.
    case "$file" in
      lib/picsou-common/* | lib/picsou-core/* | lib/picsou-transport/*) subject=protocol ;;
      */lab/DemoIT.java) subject=release ;;
      tools/picsou-sim/* | */SimulatedClaimsTest.java) subject=protocol ;;
      tools/picsou-lab/* | kafka-baseline-shim/* | */KafkaBaselineIT.java | */PairSpeedIT.java | */FileLinkCostIT.java) subject=bench ;;
      */it/life/* | */it/failover/*) subject=life-cycle ;;
      */it/release/* | */it/upgrade/* | */it/golden/* | */it/docs/* | */it/rules/* | */it/pair/Production*) subject=release ;;
      tools/picsou-testcontainers/* | */cli/LauncherIT.java | */cli/*ExamplesIT.java) subject=release ;;
      */standby/pair/* | */cli/connect/* | */it/pair/*) subject=pair ;;
      lib/picsou-etcd* | lib/picsou-standby/* | tools/picsou-cli/*) subject=etcd ;;
      picsou-connect-* | lib/picsou-log/* | lib/picsou-runner/*) subject=connect ;;
      packaging/picsou-grpc-stand-ins/* | tools/picsou-testkit/* | integration-tests/*) subject=connect ;;
      *) die "$file has no subject; add its module to this script" ;;
    esac
    echo "$subject $file"
  done
}

# Prints the reports of the test classes that have failed in this checkout. It also saves them in the cache, which outlives
# the temporary clone of a CI run.
failed_tests() {
  saved="$PICSOU_CACHE/failed-tests.txt"
  mkdir -p "$PICSOU_CACHE"
  find . -path '*/target/*-reports/*.txt' -exec grep -qE '<<< (FAILURE|ERROR)!' {} \; -exec cat {} \; | tee "$saved"
  if [ -s "$saved" ]; then
    say "the reports of the failed tests are saved in $saved"
  else
    say "no test has reported a failure"
  fi
}

# run_in ENVIRONMENT NAME MAVEN_OPTION... runs the tests that need this environment.
run_in() {
  local tests=(scripts/test.sh run "test-$2" "${@:3}")
  case "$1" in
    ordinary) "${tests[@]}" '-Dgroups=!alone & !newer-etcd' ;;
    newer-etcd) "${tests[@]}" -Dgroups=newer-etcd -Dpicsou.etcd="$(scripts/install.sh newer-etcd)" ;;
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

# run_part PART MAVEN_OPTION...
run_part() {
  case "$1" in
    check) make check ;;
    compose) scripts/test.sh compose ;;
    modules) MODULES="libraries tools" run_in ordinary "$@" ;;
    system) MODULES=system run_in ordinary "$@" ;;
    newer-etcd | alone) run_in "$1" "$@" ;;
    *) run_subject "$@" ;;
  esac
}

# run_parts MAVEN_OPTION... runs the checks and every test, or the parts that PARTS names. A part that fails does not stop the
# later ones, so one run reports all failures.
run_parts() {
  # Each of the two lists covers every test once.
  by_subject="protocol etcd connect pair life-cycle release bench"
  by_environment="modules system newer-etcd alone"
  all="check $by_subject $by_environment compose"
  read -ra parts <<<"${PARTS:-check $by_subject compose}"
  for part in "${parts[@]}"; do
    [[ " $all " == *" $part "* ]] || die "there is no part '$part'; there are: $all"
  done
  classes=$(scripts/test.sh list)

  failed=()
  for part in "${parts[@]}"; do
    began=$SECONDS
    run_part "$part" "$@" || failed+=("$part")
    say "$part took $((SECONDS - began)) s"
  done

  if [ "${#failed[@]}" -gt 0 ]; then
    scripts/test.sh failed
    die "these parts have failed: ${failed[*]}"
  fi
}

# The options of the suites. ALGORAND names a folder with real Algorand blocks, and SEED repeats the random tests of an earlier run.
slow=(-Psbom ${ALGORAND:+"-Dpicsou.algorand=$ALGORAND"})
seed=${SEED:-$(date +%s)}
sizes=(-Dpicsou.rounds=5 -Dpicsou.histories=1000)
seeds=("-Dpicsou.first=$seed" "-Dpicsou.seed=$seed")

run_ci() {
  scripts/install.sh engine
  scripts/containers.sh scripts/test.sh run test-ci -Dgroups='ci & !newer-etcd & !alone' "${slow[@]}"
  MODULES=system JOBS=1 scripts/containers.sh scripts/test.sh run test-ci-alone -Dgroups='ci & alone'
  etcd=$(scripts/install.sh newer-etcd)
  MODULES=system scripts/test.sh run test-ci-newer-etcd -Dgroups='ci & newer-etcd' -Dpicsou.etcd="$etcd"
  scripts/containers.sh scripts/compose.sh check
}

# The parts check and protocol need neither root nor containers.
run_all() {
  local command=(scripts/test.sh parts "${slow[@]}")
  [ -z "${SEED:-}" ] || command+=("${sizes[@]}" "${seeds[@]}")
  if [[ "${PARTS:-all}" =~ ^(check|protocol| )+$ ]]; then exec "${command[@]}"; fi
  scripts/install.sh test-all
  exec scripts/containers.sh "${command[@]}"
}

run_soak() {
  # PropertySeed passes the seed to jqwik.
  local fresh=("${seeds[@]}" "-Dpicsou.property.seed=$seed" "-Dmaven.test.additionalClasspath=$PWD/lib/picsou-core/target/test-classes")
  scripts/test.sh run soak -Dgroups='seeded & !newer-etcd' "${sizes[@]}" "${fresh[@]}"
  scripts/test.sh run soak-properties -DskipITs -Dgroups='!seeded' "${fresh[@]}"
  scripts/test.sh life-cycle
}

case "${1:-}" in
  run) run_tests "${@:2}" ;;
  parts) run_parts "${@:2}" ;;
  list) list_tests ;;
  failed) failed_tests ;;
  fast)
    scripts/install.sh test
    run_tests test
    ;;
  ci)
    scripts/install.sh test
    run_ci
    ;;
  production)
    etcd=$(scripts/install.sh newer-etcd)
    MODULES=system run_tests test-production -Dgroups=newer-etcd -Dit.test=ProductionSetupIT -Dpicsou.etcd="$etcd"
    ;;
  all) run_all ;;
  etcd)
    etcd=$(scripts/install.sh etcd "${RELEASE:-}")
    run_tests test-etcd -Dgroups='!slow | newer-etcd' -Dpicsou.etcd="$etcd"
    ;;
  soak)
    scripts/install.sh test
    run_soak
    ;;
  life-cycle)
    scripts/install.sh test
    etcd=$(scripts/install.sh newer-etcd)
    run_tests life-cycle -Dgroups='seeded & newer-etcd' -Dpicsou.etcd="$etcd" "${seeds[@]}" "-Dpicsou.property.seed=$seed" \
      "-Dpicsou.steps=${STEPS:-150}" ${PLAN:+"-Dpicsou.plan=$PLAN"}
    ;;
  compose)
    make build
    scripts/containers.sh scripts/compose.sh check
    ;;
  *) die "there is no suite '${1:-}'; there are: fast, ci, production, all, etcd, soak, life-cycle, compose" ;;
esac
