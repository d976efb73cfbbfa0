#!/usr/bin/env bash
# Puts what docker-compose.yml mounts into build/: the unpacked plugin archives, and the agent that shows JMX to Prometheus.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

plugins=build/plugins
# The directories themselves stay, because running containers may have mounted them.
mkdir -p "$plugins" build/jmx-exporter
rm -rf "${plugins:?}"/* build/jmx-exporter/*
for module in picsou-connect-source picsou-connect-sink; do
  archive=$PWD/$module/target/$module-$(property revision)-plugin.zip
  [ -f "$archive" ] || die "no plugin archive in $module/target; run 'make build' first"
  (cd "$plugins" && jar xf "$archive")
done

exporter=integration-tests/kafka-newest/target/jmx-exporter
[ -d "$exporter" ] || die "there is no $exporter; run 'make build' first"
cp -r "$exporter" build/

# The images run as users of their own, who must be able to read the mounts whatever the umask is.
find "$plugins" build/jmx-exporter examples/{compose,connect,grafana,prometheus} \
  -user "$(id -u)" ! -type l ! -perm -044 -exec chmod go+rX {} + ||
  say "the containers of docker-compose.yml may be unable to read these files"
echo "# docker-compose.yml takes this file as proof that the plugins are built." >build/run-make-build-first.env
