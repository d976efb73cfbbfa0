#!/usr/bin/env bash
# Prints a line for each test class: its subject, which is a part of `make test-all`, and its source file.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

find {.,lib,tools}/*/src/test/java -name '*Test.java' -o -name '*IT.java' | sort | while IFS= read -r file; do
  file=${file#./}
  # The first match counts.
  case "$file" in
    lib/picsou-common/* | lib/picsou-core/* | lib/picsou-strategies/* | lib/picsou-transport/*) subject=protocol ;;
    tools/picsou-sim/* | */SimulatedClaimsTest.java) subject=protocol ;;
    tools/picsou-bench/* | kafka-baseline-shim/* | */KafkaBaselineIT.java | */PairSpeedIT.java | */FileLinkCostIT.java) subject=bench ;;
    */it/life/* | */it/failover/*) subject=life-cycle ;;
    */it/release/* | */it/upgrade/* | */it/golden/* | */it/docs/* | */it/rules/* | */it/pair/Production*) subject=release ;;
    tools/picsou-testcontainers/* | */cli/LauncherIT.java | */cli/DemoIT.java | */cli/*ExamplesIT.java) subject=release ;;
    lib/picsou-pair/* | */cli/connect/* | */it/pair/*) subject=pair ;;
    lib/picsou-etcd* | tools/picsou-cli/*) subject=etcd ;;
    picsou-connect-* | lib/picsou-connect-config/* | lib/picsou-log/* | lib/picsou-chains/* | lib/picsou-runner/*) subject=connect ;;
    lib/picsou-grpc-stand-ins/* | lib/picsou-testkit/* | integration-tests/*) subject=connect ;;
    *) die "$file has no subject; add its module to this script" ;;
  esac
  echo "$subject $file"
done
