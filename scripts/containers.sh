#!/usr/bin/env bash
# containers.sh COMMAND... runs a command in the current directory, with a running container engine.
# Where public images cannot be pulled, it builds local ones, and names them in ETCD_IMAGE, KAFKA_IMAGE and PROMETHEUS_IMAGE.
# It keeps the images that the user has named there. containers.sh --engine only starts an engine.
set -euo pipefail
unset CDPATH
caller="$PWD"
cd "$(dirname "$0")/.."
. scripts/lib.sh

# A containerd that was killed is still in the list of processes for a moment. dockerd would wait for it.
forget_dead_containerd() {
  local file="$engine_dir/exec/containerd/containerd.pid" pid
  pid="$(as_root cat "$file" 2>/dev/null)" || return 0
  grep -qs '^State:[[:space:]]*[^Z[:space:]]' "/proc/$pid/status" || as_root rm -f "$file"
}

start_dockerd() {
  mkdir -p "$engine_dir"
  forget_dead_containerd
  # --iptables=false: the engine would set the FORWARD policy to DROP and cut hand-made bridges.
  # Port mappings then go through docker-proxy on localhost, which is all the tests use.
  as_root setsid nohup dockerd --iptables=false --ip6tables=false --host "$socket" --group "$(id -gn)" \
    --data-root "$engine_dir/data" --exec-root "$engine_dir/exec" --pidfile "$engine_dir/pid" \
    </dev/null >"$engine_dir/log" 2>&1 9>&- &
}

# Makes sure a container engine answers. Prints the DOCKER_HOST to use, or nothing if only the Docker context reaches the engine.
# Does nothing where one is running; else starts dockerd by hand (no service manager is needed) and leaves it running.
start_engine() {
  engine_dir="$PICSOU_CACHE/engine"
  socket="unix://$engine_dir/docker.sock"

  if running_engine; then
    exit
  fi
  [ -z "${DOCKER_HOST:-}" ] || die "DOCKER_HOST=$DOCKER_HOST does not answer; start that engine or unset the variable"
  configured=$(configured_engine)
  say "no engine answers${configured:+ at $configured}"
  command -v dockerd >/dev/null || die "there is no dockerd either; start your engine, or run scripts/install.sh engine on Debian"

  # Two builds may come here at once: one starts the engine, the other waits for it.
  mkdir -p "$engine_dir"
  exec 9>"$engine_dir/lock"
  flock -w 90 9 || die "another build has been starting the engine for 90 s; see $engine_dir/log"
  if ! running_engine >/dev/null; then
    say "starting dockerd under $engine_dir, which needs root"
    start_dockerd
    within 60 running_engine || { tail -n 20 "$engine_dir/log" >&2; die "dockerd did not answer within 60 s"; }
  fi
  echo "$socket"
}

present() {
  docker image inspect "$1" >/dev/null 2>&1
}

# obtain VARIABLE pulls the image that docker-compose.yml has as the default of that variable.
obtain() {
  local image
  image=$(sed -n "s/.*{$1:-\(.*\)}/\1/p" docker-compose.yml)
  present "$image" || timeout "${PICSOU_PULL_SECONDS:-300}" docker pull --quiet "$image" >/dev/null 2>&1
}

if [ "${1:-}" = --engine ]; then
  start_engine
  exit
fi

use_engine

if [ -z "${ETCD_IMAGE:-}" ] || [ -z "${KAFKA_IMAGE:-}" ]; then
  if present picsou-local/kafka || ! obtain ETCD_IMAGE || ! obtain KAFKA_IMAGE; then
    present picsou-local/kafka || say "the public images cannot be pulled; building local ones"
    scripts/images.sh local
    export ETCD_IMAGE="${ETCD_IMAGE:-picsou-local/etcd}" KAFKA_IMAGE="${KAFKA_IMAGE:-picsou-local/kafka}"
    export PROMETHEUS_IMAGE="${PROMETHEUS_IMAGE:-picsou-local/prometheus}"
    # Testcontainers would try to pull two helper images: one that cleans up, and one that finds the Docker host.
    export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE="${TESTCONTAINERS_HOST_OVERRIDE:-localhost}"
  fi
fi
cd "$caller"
exec "$@"
