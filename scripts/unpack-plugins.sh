#!/usr/bin/env bash
# Puts what docker-compose.yml mounts into build/: the unpacked plugin archives, the agent that shows JMX to Prometheus, and the link's secret.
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

# docker-compose.yml also takes this file as proof that the plugins are built. An existing secret stays, because a running worker may have it.
variables=build/run-make-build-first.env
if ! grep -qs '^PICSOU_SECRET=' "$variables"; then
  rm -f "$variables"
  if secret=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve \
    -nodes -subj /CN=picsou -days 36500 -keyout /dev/stdout 2>/dev/null | tr -d '\n'); then
    (umask 077 && echo "PICSOU_SECRET=$secret" >"$variables")
  else
    say "docker-compose.yml needs a secret for its link; install openssl, and run 'make build' again"
  fi
fi
