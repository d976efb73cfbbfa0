#!/usr/bin/env bash
# main-tests.sh MAVEN_COMMAND... runs the tests of `make test`: all that are not tagged as slow, and the Testcontainers link test if
# a container engine is running already. At the end, it says which tests did not run.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

say "looking for a running container engine and its images"
if obstacle=$(scripts/with-containers.sh --no-root true 2>&1); then
  scripts/with-containers.sh --no-root "$@" -Dgroups='!slow | link'
  say "the Testcontainers link test (EtcdLinkIT) passed"
else
  "$@" -DexcludedGroups=slow
  say "the Testcontainers link test (EtcdLinkIT) did not run, because ${obstacle#*: }"
fi
say "all tests that ran have passed; make test-all also runs those that are tagged as slow"
