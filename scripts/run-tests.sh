#!/usr/bin/env bash
# run-tests.sh NAME MAVEN_OPTION... runs `mvn verify`, and prints one line for each test class, the failures, the slowest classes and a total.
# Maven's whole output goes to target/NAME.log. JOBS=1 runs one test class at a time.
# MODULES selects among "libraries" (with the plugins and the simulator), "tools" and "system" (integration-tests).
#
# Maven continues after a failed test, so that one run reports all failures, and the XML reports say whether there were any.
# Its exit code covers everything else, such as a compiler error or a crashed test JVM.
# If CI is set, a skipped test fails the run, unless MAY_SKIP names its class.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

log=target/$1.log
started=target/$1.started
shift
jobs=${JOBS:-2}
options=(-B -ntp -T"$jobs" -Dtest.forks="$jobs" -Dmaven.test.failure.ignore --fail-at-end "$@")
for group in libraries tools system; do
  [[ " ${MODULES:-$group} " == *" $group "* ]] || options+=("-Dskip.$group")
done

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

# In a module without selected tests, Failsafe would report the failures of an earlier run.
rm -f {.,lib,tools}/*/target/failsafe-reports/failsafe-summary.xml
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
