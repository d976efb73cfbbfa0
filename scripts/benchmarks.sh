#!/usr/bin/env bash
# benchmarks.sh [NAME...] runs the named measurements of docs/benchmarks.md, or all of them, which takes about three hours
# on two CPUs. Each one writes its command, the version and its results to docs/results/NAME.txt. Those of picsou bench also
# write their rounds to NAME.json. A failed measurement changes no file. Run `make charts` afterwards.
#
# It needs an idle Linux machine with etcd, and root for shaped networks. The servers keep up to 12 GB in /dev/shm, or in
# $PICSOU_BENCH_DATA. On a disk, Kafka and etcd would be limited by that disk.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

names=()
declare -A commands

# define NAME ARGUMENTS adds a measurement with these arguments of picsou bench, or with "pair" and those of measure_pair.
define() {
  names+=("$1")
  commands[$1]=$2
}

# measure_pair METHOD MAVEN_OPTION... runs a method of PairSpeedIT three times.
measure_pair() {
  local etcd round
  etcd=${PICSOU_ETCD:-$(scripts/install-newer-etcd.sh)} || return
  echo "PairSpeedIT#$*"
  echo "$version; $("$etcd/etcd" --version | sed -n 1p) with a login and fsync of 5 ms; data in $data"
  for round in 1 2 3; do
    MODULES=system scripts/run-tests.sh benchmark -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false \
      -Dit.test="PairSpeedIT#$1" -Dpicsou.etcd="$etcd" -Dpicsou.data="$data" "${@:2}" >&2 || return
    echo
    sed -n "s/^result:/round $round:/p" integration-tests/target/failsafe-reports/*.PairSpeedIT-output.txt
  done
}

# measure NAME
measure() {
  local arguments
  read -r -a arguments <<<"${commands[$1]}"
  if [ "${arguments[0]}" = pair ]; then
    measure_pair "${arguments[@]:1}"
  else
    printf './picsou bench %s\n%s; data in %s\n\n' "${commands[$1]}" "$version" "$data"
    ./picsou bench "${arguments[@]}" --data "$data" --out "$work/$1.json"
  fi
}

links='--pair-mbit 0.5 --rtt-ms 60'
line='--line-mbit 4 --rtt-ms 60'
all='--systems PICSOU,MIRRORMAKER,MIRRORMAKER_UNORDERED'
compare='compare --rounds 1 --no-ceiling'
kafka="$compare --strategies PICSOU,KAFKA --replicas 3 $links --warmup 2 --seconds 20"
loopback="$compare --strategies PICSOU,ATA,KAFKA --warmup 15 --set topic.retention.bytes=536870912"
nic="$compare --bytes 10000 --nic-mbit 100 --warmup 2 --seconds 5"
etcd='connect --etcd --members 3 --loads 100,0 --seconds 10 --warm-up 24 --rounds 3'
# Timers determine a pause, so these JVMs only have to start quickly.
worker_loss='connect --etcd --systems PICSOU,MIRRORMAKER --workers 3 --loads 100 --seconds 3 --warm-up 0 --rounds 1 --runs 3'
worker_loss+=' --give-up 20 --java=-XX:+UseSerialGC --java=-XX:TieredStopAtLevel=1'
long_line='connect --bytes 10000 --line-mbit 200 --rtt-ms 60 --seconds 8 --rounds 3'
# The brokers are still getting faster after two minutes, so the warm-up may take 320 s.
durable='compare --rounds 3 --no-ceiling --strategies PICSOU,KAFKA --acks durable --warmup 40 --seconds 20'

define recovery 'pair recovery -Dpicsou.keys=500000'
define copy-age 'pair copyAge -Dpicsou.keys=50000 -Dpicsou.seconds=30'
define planned-switch 'pair plannedSwitch -Dpicsou.keys=200000'
define kafka-durable "$durable --bytes 10000 --set topic.retention.bytes=536870912"
define etcd "$etcd"
define etcd-reversed "$etcd --systems MIRRORMAKER,PICSOU"
define worker-loss-default-delay "$worker_loss --rebalance-delay-ms 300000"
define worker-loss-no-delay "$worker_loss --rebalance-delay-ms 0"
define long-line-cubic "$long_line --loss-percent 0.1"
define long-line-bbr "$long_line --loss-percent 0.1 --congestion-control bbr"
define long-line-no-loss "$long_line"
define sites-history-links "connect $all --source history $links --rounds 3"
define sites-history-line "connect --source history $line --rounds 1"
define sites-random-links "connect $all --bytes 1800 $links --warm-up 0 --rounds 1"
define sites-random-line "connect --bytes 1800 $line --warm-up 0 --rounds 1"
define kafka-history "$kafka --source history"
define kafka-random "$kafka --bytes 1800 --set batch.bytes=32768"
define loopback-100b "$loopback --bytes 100"
define loopback-10kb "$loopback --bytes 10000"
define loopback-1mb "$loopback --bytes 1000000"
define replicas-19 "$compare --strategies PICSOU,ATA --bytes 100 --replicas 19 --warmup 15"
define byzantine "$compare --strategies PICSOU,ATA --bytes 10000 --thresholds byzantine --warmup 15"
define nic "$nic --strategies PICSOU,ATA"
define nic-crash 'compare --rounds 3 --no-ceiling --bytes 10000 --nic-mbit 100 --warmup 10 --seconds 15 --strategies PICSOU,ATA --crash'
for behavior in ack-inf ack-zero ack-delay; do
  define "nic-$behavior" "$nic --strategies PICSOU,ATA --byzantine $behavior"
done
define etcd-regions "$compare --strategies PICSOU,ATA --source etcd --replicas 3 --bytes 50000 --load 45 --pair-mbit 4 --rtt-ms 60 --warmup 15"

[ $# -gt 0 ] || set -- "${names[@]}"
for name in "$@"; do
  [[ -n "$name" && -n "${commands[$name]:-}" ]] || die "there is no measurement '$name'; there are: ${names[*]}"
done

data=${PICSOU_BENCH_DATA:-/dev/shm}
version="$(./picsou --version); $(nproc) CPUs; $(date -u +%F)"
work=$(mktemp -d)
mkdir "$work/results"
# Results enter the checkout only at the end, because a later build would report them as uncommitted changes.
trap 'cp -R "$work/results" docs/ && rm -rf "$work"' EXIT
trap 'exit 130' INT
failed=()
for name in "$@"; do
  began=$SECONDS
  if measure "$name" | tee "$work/$name.txt"; then
    mv "$work/$name".* "$work/results/"
  else
    failed+=("$name")
  fi
  say "$name took $((SECONDS - began)) s"
done
[ ${#failed[@]} -eq 0 ] || die "these measurements failed: ${failed[*]}"
