#!/usr/bin/env bash
# with-containers.sh COMMAND... runs a command in the current directory, with a container engine at DOCKER_HOST. It sets
# ETCD_IMAGE, KAFKA_IMAGE and PROMETHEUS_IMAGE to images that exist: those that the user named, or else the public ones,
# or else ones that it builds locally.
set -euo pipefail
unset CDPATH
caller="$PWD"
cd "$(dirname "$0")/.."
. scripts/lib.sh

public_etcd=quay.io/coreos/etcd:v3.5.16
public_kafka=apache/kafka:3.7.0

DOCKER_HOST="$(scripts/start-engine.sh)"
export DOCKER_HOST

present() {
  docker image inspect "$1" >/dev/null 2>&1
}

obtain() {
  present "$1" || timeout "${PICSOU_PULL_SECONDS:-300}" docker pull --quiet "$1" >/dev/null 2>&1
}

if [ -z "${ETCD_IMAGE:-}" ] || [ -z "${KAFKA_IMAGE:-}" ]; then
  if ! present picsou-local/kafka && obtain "$public_etcd" && obtain "$public_kafka"; then
    export ETCD_IMAGE="${ETCD_IMAGE:-$public_etcd}" KAFKA_IMAGE="${KAFKA_IMAGE:-$public_kafka}"
  else
    present picsou-local/kafka || say "the public images cannot be pulled; building local ones"
    scripts/build-images.sh
    export ETCD_IMAGE="${ETCD_IMAGE:-picsou-local/etcd}" KAFKA_IMAGE="${KAFKA_IMAGE:-picsou-local/kafka}"
    export PROMETHEUS_IMAGE="${PROMETHEUS_IMAGE:-picsou-local/prometheus}"
    # Testcontainers would try to pull two helper images: one that cleans up, and one that finds the Docker host.
    export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE="${TESTCONTAINERS_HOST_OVERRIDE:-localhost}"
  fi
fi
cd "$caller"
exec "$@"
