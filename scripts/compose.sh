#!/usr/bin/env bash
# compose.sh up|down|check|etcdctl: docker-compose.yml by the program that PICSOU_COMPOSE names, or else by the installed Compose.
#   up     starts everything and waits until the connectors are registered; Prometheus and Grafana watch them
#   down   stops everything and removes its data
#   check  in a project of its own: up, puts a key into A, waits until B has it, starts Prometheus, down
#          It prefers the Compose of install.sh.
#   etcdctl SERVICE ARGUMENT...  runs etcdctl at one member after `up`, such as: etcdctl a0 put greeting hello
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

register_seconds=200
arrive_seconds=120
project="${COMPOSE_PROJECT_NAME:-picsou}"

compose() {
  if [ -n "${PICSOU_COMPOSE:-}" ]; then
    timeout 300 "$PICSOU_COMPOSE" -p "$project" "$@" </dev/null
  elif docker compose version >/dev/null 2>&1; then
    timeout 300 docker compose -p "$project" "$@" </dev/null
  else
    timeout 300 docker-compose -p "$project" "$@" </dev/null
  fi
}

# Current versions of Compose list a container that has exited only with -a.
registration() {
  docker inspect --format '{{.State.Status}} {{.State.ExitCode}}' "$(compose ps -a -q connectors 2>/dev/null)" 2>/dev/null
}

registered() {
  [[ "$(registration)" == exited* ]]
}

# The local images of containers.sh have the oldest supported versions, but docker-compose.yml names current ones.
use_current_images() {
  if [[ "${ETCD_IMAGE:-}" == picsou-local/etcd && "${KAFKA_IMAGE:-}" == picsou-local/kafka ]]; then
    scripts/images.sh local --current
    export ETCD_IMAGE=picsou-local/etcd:current KAFKA_IMAGE=picsou-local/kafka:current
  fi
}

up() {
  local version
  version=$(compose version) || die "Docker Compose does not run; install it, or name its program in PICSOU_COMPOSE"
  say "using ${version%%$'\n'*}"
  use_current_images
  compose up -d
  within "$register_seconds" registered || { compose logs --tail 30; die "the connectors were not registered within $register_seconds s"; }
  [ "$(registration)" = "exited 0" ] || { compose logs --tail 30; die "registering the connectors failed"; }
}

watch() {
  compose up -d prometheus
  if [[ "${PROMETHEUS_IMAGE:-}" == picsou-local/* && -z "${GRAFANA_IMAGE:-}" ]]; then
    say "Grafana cannot be pulled here; name an image in GRAFANA_IMAGE, or see http://localhost:${PICSOU_PROMETHEUS_PORT-19090}"
  else
    compose up -d grafana
    say "Grafana shows the link at http://localhost:${PICSOU_GRAFANA_PORT-13000}"
  fi
}

down() {
  compose --profile watch down --volumes --timeout 1
}

# etcdctl SERVICE ARGUMENT...
etcdctl() {
  local service="$1"
  shift
  compose exec -T "$service" /usr/local/bin/etcdctl --command-timeout=5s "$@"
}

arrived() {
  [ "$(etcdctl b0 get --print-value-only "$1")" = "$2" ]
}

prometheus_is_ready() {
  [[ "$(compose logs prometheus)" == *"Server is ready to receive web requests"* ]]
}

check() {
  if [ -z "${PICSOU_COMPOSE:-}" ]; then
    PICSOU_COMPOSE=$(scripts/install.sh compose) || say "the check continues with the installed Compose"
  fi
  # Any free port, so that it runs beside an `up`.
  export PICSOU_A_PORT='' PICSOU_B_PORT='' PICSOU_WORKER_A_PORT='' PICSOU_WORKER_B_PORT=''
  export PICSOU_JMX_A_PORT='' PICSOU_JMX_B_PORT='' PICSOU_PROMETHEUS_PORT=''
  # In such a short run, the optimizing JIT compiler costs more than it gains.
  export PICSOU_JAVA_OPTIONS=-XX:TieredStopAtLevel=1
  project=picsou-check
  scripts/dist.sh --unpack-plugins
  trap down EXIT
  down
  up
  local value
  value="$(date +%s%N)"
  etcdctl a0 put greeting "$value"
  within "$arrive_seconds" arrived greeting "$value" ||
    { compose logs --tail 50; die "what was put into A did not reach B within $arrive_seconds s"; }
  say "what was put into A arrived in B"
  compose up -d prometheus
  within 60 prometheus_is_ready || { compose logs --tail 30 prometheus; die "Prometheus did not start within 60 s"; }
  say "Prometheus has started"
}

case "${1:-}" in
  up)
    scripts/dist.sh --unpack-plugins
    up
    watch
    ;;
  down) down ;;
  check) check ;;
  etcdctl)
    [ $# -gt 2 ] || die "usage: compose.sh etcdctl SERVICE ARGUMENT..., such as: etcdctl a0 put greeting hello"
    use_engine
    shift
    etcdctl "$@"
    ;;
  *) die "usage: compose.sh up|down|check|etcdctl" ;;
esac
