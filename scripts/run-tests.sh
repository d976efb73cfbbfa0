#!/usr/bin/env bash
# run-tests.sh NAME MAVEN_OPTION... runs `mvn verify`, and prints one line for each test class, the failures and a total.
# A failed test does not stop the run. Maven's whole output goes to target/NAME.log. JOBS=1 runs one test class at a time.
# MODULES selects among "libraries" (with the plugins and the simulator), "tools" and "system" (integration-tests).
# If CI is set, a skipped test fails the run, unless MAY_SKIP names its class.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

log=target/$1.log
shift
jobs=${JOBS:-2}
modules=${MODULES:-libraries tools system}
options=(-B -ntp -T"$jobs" -Dtest.forks="$jobs" -Dmaven.test.failure.ignore --fail-at-end "$@")
for group in libraries tools system; do
  [[ " $modules " == *" $group "* ]] || options+=("-Dskip.$group")
done

# Maven builds a module only after the tests of its dependencies, which leaves a CPU idle for most of a run. One Maven
# therefore skips the libraries' tests. When it starts its first test of the command, the libraries are built, and a second one tests them.
verify() {
  if [ "$jobs" -eq 1 ] || [[ "$modules" != *libraries* || "$modules" != *tools* ]]; then
    mvn verify "${options[@]}"
    return
  fi
  mvn verify "${options[@]}" -Dskip.libraries 2>&1 | {
    local line status=0
    while IFS= read -r line; do
      echo "$line"
      [[ ! "$line" =~ Running\ io\.picsou\.(cli|bench|it)\. ]] || break
    done
    copy_lines <&0 &
    test_built_libraries </dev/null 2>&1 | copy_lines || status=$?
    wait
    return "$status"
  }
}

# It must not write the jars and archives again, because other tests are reading them.
test_built_libraries() {
  mvn verify "${options[@]}" -Dmaven.resources.skip -Dassembly.skipAssembly -Dcyclonedx.skip \
    -pl '!:picsou-cli,!:picsou-bench,!:picsou-testcontainers,!:integration-tests,!:kafka-dist,!:kafka-newest'
}

# Writes whole lines, so that those of two writers do not mix.
copy_lines() {
  local line
  while IFS= read -r line; do echo "$line"; done
}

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
    if [[ -n "${CI:-}" && "$line" =~ Skipped:\ [1-9].*\ in\ .*\.([A-Za-z0-9]+) && " ${MAY_SKIP:-} " != *" ${BASH_REMATCH[1]} "* ]]; then
      echo "[ERROR] ${BASH_REMATCH[1]} has skipped a test, and MAY_SKIP does not name it"
      has_error=true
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
verify 2>&1 | tee "$log" | summarize || die "the tests have not passed; see $log"
