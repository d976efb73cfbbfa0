#!/usr/bin/env bash
# images.sh release builds the images that users run, and images.sh local [--current] those for the tests.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

# The Debian release archive that this machine's own apt is set up with: "SITE SUITE".
archive() {
  # shellcheck disable=SC2016 # apt-get fills these in, not the shell
  apt-get indextargets --format '$(CREATED_BY) $(SITE) $(RELEASE) $(COMPONENT) $(LABEL)' 'Identifier: Packages' |
    awk '$1 == "Packages" && $3 !~ /-/ && $4 == "main" && $5 == "Debian" { print $2, $3; exit }'
}

digest() {
  sha256sum | cut -c1-16
}

# up_to_date IMAGE INPUTS
up_to_date() {
  [ "$(docker image inspect --format "{{index .Config.Labels \"$label\"}}" "$1" 2>/dev/null)" = "$2" ]
}

build_base() {
  local site suite
  read -r site suite <<<"$(archive)" || true
  [ -n "${suite:-}" ] || die "apt knows no Debian archive here; run 'apt-get update', or set ETCD_IMAGE and KAFKA_IMAGE"
  say "building picsou-local/base from Debian $suite (a minute or two)"
  as_root timeout 900 debootstrap --variant=minbase --include="$packages" "$suite" "$work/root" "$site" \
    >"$work/debootstrap.log" 2>&1 || { tail -n 20 "$work/debootstrap.log" >&2; die "debootstrap failed"; }
  as_root tar -C "$work/root" --exclude='./var/cache/apt/*' --exclude='./var/lib/apt/lists/*' \
    --exclude='./usr/share/doc/*' --exclude='./usr/share/locale/*' --exclude='./dev/*' --exclude='./proc/*' -c . |
    docker import --change "LABEL $label=$1" - picsou-local/base >/dev/null
}

# build_image NAME INPUTS CONTEXT
build_image() {
  say "building picsou-local/$1"
  # The image's user does not own these files.
  chmod -R go+rX "$3"
  docker build --quiet --label "$label=$2" --tag "picsou-local/$1" "$3" >"$work/build.log" 2>&1 ||
    { cat "$work/build.log" >&2; die "docker build of picsou-local/$1 failed"; }
}

# build_kafka NAME MODULE
build_kafka() {
  local libs=integration-tests/$2/target/libs inputs
  [ -d "$libs" ] || mvn -B -q -pl "integration-tests/$2" package </dev/null
  inputs="$({ echo "$base_inputs"; cat packaging/images/kafka/Dockerfile packaging/images/kafka/bin/*; ls "$libs"; } | digest)"
  if up_to_date "picsou-local/$1" "$inputs"; then return; fi
  mkdir "$work/$2"
  cp -r packaging/images/kafka/. "$libs" "$work/$2"
  build_image "$1" "$inputs" "$work/$2"
}

# build_etcd NAME [DIRECTORY] takes the programs from that directory, or else from Debian.
build_etcd() {
  local inputs context=$work/${1/:/-}
  inputs="$({ echo "$base_inputs"; cat packaging/images/etcd/Dockerfile; [ -z "${2:-}" ] || "$2/etcd" --version; } | digest)"
  if up_to_date "picsou-local/$1" "$inputs"; then return; fi
  mkdir -p "$context/bin"
  cp packaging/images/etcd/Dockerfile "$context"
  [ -z "${2:-}" ] || cp "$2"/{etcd,etcdctl,etcdutl} "$context/bin"
  build_image "$1" "$inputs" "$context"
}

# Builds picsou-local/etcd, kafka and prometheus from Debian packages and Maven jars, for machines that cannot pull the
# public images. An image that was built from the same inputs stays as it is. Needs root for debootstrap, and an engine.
# They have Debian's etcd and the oldest supported Kafka. --current adds etcd:current and kafka:current.
local_images() {
  use_engine
  export DOCKER_BUILDKIT=0
  umask 022
  label=io.picsou.inputs
  packages=busybox,ca-certificates,default-jre-headless,etcd-client,etcd-server

  mkdir -p "$PICSOU_CACHE"
  exec 8>"$PICSOU_CACHE/images.lock"
  flock -w 600 8 || die "another build has been making the images for 10 minutes"

  work="$(mktemp -d)"
  trap 'as_root rm -rf "$work"' EXIT

  base_inputs="$(echo "$packages" | digest)"
  up_to_date picsou-local/base "$base_inputs" || build_base "$base_inputs"

  build_etcd etcd
  build_kafka kafka kafka-dist
  if [ "${1:-}" = --current ]; then
    build_kafka kafka:current kafka-newest
    newer_etcd="$(scripts/install.sh newer-etcd)"
    build_etcd etcd:current "$newer_etcd"
  fi

  prometheus_inputs="$({ echo "$base_inputs"; cat packaging/images/prometheus/Dockerfile; } | digest)"
  if ! up_to_date picsou-local/prometheus "$prometheus_inputs"; then
    mkdir "$work/prometheus"
    cp packaging/images/prometheus/Dockerfile "$(scripts/install.sh prometheus)/prometheus" "$work/prometheus"
    build_image prometheus "$prometheus_inputs" "$work/prometheus"
  fi

  # What these images replaced is of no use to anybody.
  docker image prune --force --filter "label=$label" >/dev/null
}

# build_release NAME DIRECTORY BASE
build_release() {
  timeout 900 docker build --quiet --build-arg BASE="$3" --tag "$1:$version" --file "packaging/images/$2/Dockerfile" "$work/$2" >/dev/null ||
    die "$1 cannot be built on $3; JAVA_BASE and CONNECT_BASE name other images"
  say "built $1:$version"
}

# Builds two images from build/dist: picsou, which has the command, and picsou-connect, which has Kafka Connect with the plugins.
# JAVA_BASE and CONNECT_BASE name other public images to build on, such as CONNECT_BASE=apache/kafka:4.4.0.
release_images() {
  java_base="${JAVA_BASE:-eclipse-temurin:17-jre}"
  connect_base="${CONNECT_BASE:-quay.io/strimzi/kafka:1.2.0-kafka-4.3.1}"

  archive="$(find build/dist -maxdepth 1 -name 'picsou-*.tar.gz' 2>/dev/null)"
  [ -f "$archive" ] || die "there is no build/dist; run make images"
  version="${archive##*/picsou-}"
  version="${version%.tar.gz}"
  use_engine

  work="$(mktemp -d)"
  trap 'rm -rf "$work"' EXIT
  mkdir -p "$work/picsou/picsou" "$work/connect/plugins"
  tar -xzf "$archive" -C "$work/picsou/picsou" --strip-components 1 --exclude '*-plugin.zip'
  for plugin in "$PWD"/build/dist/*-plugin.zip; do
    (cd "$work/connect/plugins" && jar xf "$plugin")
  done

  build_release picsou picsou "$java_base"
  build_release picsou-connect connect "$connect_base"
}

case "${1:-}" in
  local) local_images "${@:2}" ;;
  release) release_images ;;
  *) die "usage: images.sh release | local [--current]" ;;
esac
