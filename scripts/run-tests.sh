#!/usr/bin/env bash
# run-tests.sh NAME MAVEN_OPTION... runs `mvn verify`, and prints one line for each test class, the failures and a total.
# A failed test does not stop the run. Maven's whole output goes to target/NAME.log. JOBS=1 runs one test class at a time.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

log=target/$1.log
shift
jobs=${JOBS:-2}

# Fails if a test or its JVM has failed. It also fails if no test has passed, because a selection that matches nothing is a mistake.
summarize() {
  local line passed=0 failed=0 skipped=0 in_error=false has_error=false
  local counts='Tests run: ([0-9]+), Failures: ([0-9]+), Errors: ([0-9]+), Skipped: ([0-9]+)'
  while IFS= read -r line; do
    if [[ "$line" =~ $counts$ ]]; then
      failed=$((failed + BASH_REMATCH[2] + BASH_REMATCH[3]))
      skipped=$((skipped + BASH_REMATCH[4]))
      passed=$((passed + BASH_REMATCH[1] - BASH_REMATCH[2] - BASH_REMATCH[3] - BASH_REMATCH[4]))
      continue
    fi
    # The message and the stack trace of a failure continue up to Maven's next line.
    case "$line" in
      *SurefireBooterForkException* | *'There was a timeout in the fork'*) in_error=true has_error=true ;;
      *'[ERROR]'*) in_error=true ;;
      *'[INFO]'* | *'[WARNING]'*) in_error=false ;;
    esac
    if "$in_error"; then
      echo "$line"
    elif [[ "$line" =~ $counts ]]; then
      echo "${line#*] }"
    fi
  done
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$passed" -gt 0 ] && [ "$failed" -eq 0 ] && ! "$has_error"
}

# In a module without selected tests, Failsafe would report the failures of an earlier run.
rm -f {.,lib,tools}/*/target/failsafe-reports/failsafe-summary.xml
mkdir -p target
say "Maven's output goes to $log, and that of each test class to MODULE/target/*-reports"
mvn -B -ntp -T"$jobs" -Dtest.forks="$jobs" -Dmaven.test.failure.ignore --fail-at-end verify "$@" 2>&1 |
  tee "$log" | summarize || die "the tests have not passed; see $log"
