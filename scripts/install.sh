#!/usr/bin/env bash
# install.sh TOOL provides a program for the tests, unless it is on PATH, and prints where it is. The tools are listed at the end.
# "test" provides what `make test` needs besides a JDK and Maven, and needs no root. "test-all" provides what all tests need.
# Prometheus must be 2.42 or newer.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

# Runs apt-get in the work directory. Its sandbox user cannot write there, which it would warn about.
apt_get() {
  (cd "$work" && timeout 600 apt-get -qq -o APT::Sandbox::User="$(id -un)" "$@" </dev/null >>log 2>&1)
}

# The machine's package lists may be missing or outdated, and only root may update them. Then it fetches lists of its own.
download() {
  local own_lists=(-o Dir::State::Lists="$work/lists" -o Dir::Cache="$work/cache")
  if [ -n "${APT_SUITE:-}" ]; then
    suite_source >"$work/sources.list"
    own_lists+=(-o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=-)
  elif apt_get download "${packages[@]}"; then
    return
  fi
  rm -f "$work"/*.deb
  mkdir -p "$work/lists/partial" "$work/cache"
  apt_get "${own_lists[@]}" update && apt_get "${own_lists[@]}" download "${packages[@]}"
}

# Prints the package source for APT_SUITE, on the mirror that this machine uses for its own release.
suite_source() {
  local release mirror components=main
  release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016 # apt-get expands the field.
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" "Component: main" | sed -n 1p)
  if grep -q '^ID=ubuntu' /etc/os-release; then components+=" universe"; fi
  echo "deb $mirror $APT_SUITE $components"
}

# Writes a script that runs the program of the same name in sbin, with the libraries that were unpacked beside it.
write_launcher() {
  cat >"$1" <<'END'
#!/bin/sh
usr=$(dirname "$0")/..
LD_LIBRARY_PATH=$(echo "$usr"/lib/*-linux-*) exec "$usr/sbin/${0##*/}" "$@"
END
  chmod +x "$1"
}

unpack() {
  local package program
  for package in "$work"/*.deb; do
    dpkg -x "$package" "$work/tree"
  done
  mkdir -p "$work/tree/usr/bin"
  for program in "${programs[@]}"; do
    [ ! -e "$work/tree/usr/sbin/$program" ] || write_launcher "$work/tree/usr/bin/$program"
    { "$work/tree/usr/bin/$program" --version || "$work/tree/usr/bin/$program" version; } >"$work/log" 2>&1 ||
      die "the packaged $program does not run on this machine; put one on PATH: $(tail -n 1 "$work/log")"
  done
  rm -rf "$home"
  mv "$work/tree" "$home"
}

# install_programs NAME "PROGRAM..." PACKAGE... makes programs available to the tests, and prints the directory that holds them.
# Unless they are on PATH, it downloads Debian's packages and unpacks them into the user's cache. It installs no package and starts
# no service, so it needs no root. APT_SUITE selects the packages of another release of the distribution.
install_programs() {
  name=$1
  read -ra programs <<<"$2"
  packages=("${@:3}")
  home=$PICSOU_CACHE/programs/$name

  absent=$(missing "$PATH" "${programs[@]}")
  if [ -z "$absent" ]; then
    dirname "$(command -v "${programs[0]}")"
    exit
  fi
  lock_installation "$name"
  if [ -n "$(missing "$home/usr/bin" "${programs[@]}")" ]; then
    command -v apt-get >/dev/null || die "there is no apt-get, so put these programs on PATH: $absent. On macOS, try 'brew install ${name#newer-}'."
    say "unpacking ${packages[*]} into $home"
    mkdir -p "$PICSOU_CACHE/programs"
    work=$(mktemp -d "$home.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    download || { cat "$work/log" >&2; die "the download failed; put these programs on PATH: $absent"; }
    unpack
  fi
  link_from_cache "$name" "$home"
  echo "$home/usr/bin"
}

# etcd and etcdctl, 3.4 or newer, for the demo and the tests. Prints the directory that holds them.
install_etcd() {
  directory=$(scripts/install.sh programs etcd "etcd etcdctl" etcd-server etcd-client)

  # Ubuntu 22.04 packages 3.3. etcdctl has this option only in version 2 of its API, which is its default before 3.4.
  too_old='^etcd(ctl)? [Vv]ersion:? ((2|3\.[0-3])\.[0-9.]+)'
  for name in etcd etcdctl; do
    program=$(PATH=$PATH:$directory command -v "$name")
    if [[ $("$program" --version 2>/dev/null) =~ $too_old ]]; then
      die "$program has version ${BASH_REMATCH[2]}. Put etcd 3.4 or newer first on PATH (https://github.com/etcd-io/etcd/releases)."
    fi
  done
  echo "$directory"
}

# Prints the directory of a Go that can download the toolchain that etcd asks for. That of Debian 12 is too old.
install_go() {
  local suite=trixie version=1.24
  if grep -qs '^ID=ubuntu' /etc/os-release; then suite=noble version=1.22; fi
  APT_SUITE=$suite scripts/install.sh programs go go golang-go "golang-$version-go" "golang-$version-src"
}

# install_etcd_release VERSION builds etcd, etcdctl and etcdutl, 3.6 or newer, into the user's cache, and prints their directory.
# Distributions package only one release, so it uses Go: the one on PATH, which must be 1.21 or newer, or else a packaged one.
install_etcd_release() {
  [[ "${1:-}" =~ ^3\.[0-9]+\.[0-9]+$ ]] || die "name a release of etcd, such as 3.6.17"
  home=$PICSOU_CACHE/programs/etcd-$1

  lock_installation "etcd-$1"
  if [ ! -x "$home/etcd" ]; then
    PATH=$(install_go):$PATH
    export GOTOOLCHAIN=auto
    say "building etcd $1 in $home"
    mkdir -p "$home"
    cd "$home"
    # "go install" refuses etcd's modules, because they have replace directives.
    echo "module etcd" >go.mod
    timeout 900 go get go.etcd.io/etcd/{server,etcdctl,etcdutl}/v3@v"$1" >&2
    timeout 1800 go build -o . go.etcd.io/etcd/{server,etcdctl,etcdutl}/v3 >&2
    mv server etcd
  fi
  echo "$home"
}

# etcd, etcdctl and etcdutl of a supported release, for the tests that resemble production. Prints the directory that holds them.
# It builds them unless PATH has that release or a newer one.
install_newer_etcd() {
  release=3.6.17

  if directory=$(command -v etcdutl) && directory=${directory%/*} && [[ -x "$directory/etcd" && -x "$directory/etcdctl" ]]; then
    installed=$("$directory/etcd" --version | sed -n 's/^etcd Version: //p')
    if printf '%s\n' "$release" "$installed" | sort -C -V; then
      echo "$directory"
      exit
    fi
  fi
  install_etcd_release "$release"
}

# PostgreSQL, for the test of the change data capture recipe. Prints the directory that holds its programs.
# The server needs many libraries, so Debian's package is installed as root, and not just unpacked.
install_postgresql() {
  if [ -z "$(missing "$PATH" initdb postgres psql)" ]; then
    dirname "$(command -v initdb)"
    exit
  fi
  shopt -s nullglob
  servers=(/usr/lib/postgresql/*/bin/postgres)
  if [ ${#servers[@]} -eq 0 ]; then
    install_packages postgresql
    servers=(/usr/lib/postgresql/*/bin/postgres)
  fi
  # Debian keeps these programs off PATH.
  directory=$(dirname "${servers[-1]}")
  mkdir -p .picsou/postgresql/usr
  ln -sfn "$directory" .picsou/postgresql/usr/bin
  echo "$directory"
}

# kube-apiserver, kube-controller-manager and kubectl for the tests. Prints the directory that holds them.
# Debian has no API server, so they come from conda-forge, into the user's cache.
install_kubernetes() {
  version=1.34
  programs=(kube-apiserver kube-controller-manager kubectl)
  home=$PICSOU_CACHE/programs/kubernetes-$version

  absent=$(missing "$PATH" "${programs[@]}")
  if [ -z "$absent" ]; then
    dirname "$(command -v kube-apiserver)"
    exit
  fi
  lock_installation kubernetes
  if [ -n "$(missing "$home/usr/bin" "${programs[@]}")" ]; then
    install_from_conda_forge "$home/usr" "kubernetes-server=$version" "kubernetes-client=$version" ||
      die "Kubernetes was not installed, which needs micromamba, mamba or conda; or put these programs on PATH: $absent"
  fi
  "$home/usr/bin/kube-apiserver" --version >/dev/null || die "kube-apiserver does not run; remove $home, and try again"
  link_from_cache kubernetes "$home"
  echo "$home/usr/bin"
}

# Installs what the container tests need from Debian: engine, client, compose and debootstrap. Only what is missing.
install_engine() {
  packages=()
  if ! command -v dockerd >/dev/null && ! running_engine >/dev/null; then
    packages+=(docker.io iptables)
  fi
  if ! docker compose version >/dev/null 2>&1 && ! command -v docker-compose >/dev/null; then
    packages+=(docker-compose)
  fi
  command -v debootstrap >/dev/null || packages+=(debootstrap)
  [ ${#packages[@]} -eq 0 ] || install_packages "${packages[@]}"

  # Newer releases of Debian keep the client in a package of its own.
  command -v docker >/dev/null || install_packages docker-cli
}

# Installs the newest Docker Compose of conda-forge into the user's cache, unless the cache has one, and prints the program.
# Debian 12 has only Compose 1.29, which behaves differently from the versions that most users have.
install_compose() {
  home=$PICSOU_CACHE/programs/compose
  program=$home/bin/docker-compose

  lock_installation compose
  if ! "$program" version >/dev/null 2>&1; then
    install_from_conda_forge "$home" 'docker-compose>=2' || die "Compose was not installed, which needs micromamba, mamba or conda"
  fi
  # This build reports its version as "dev".
  say "conda-forge's package is $(basename "$home"/conda-meta/docker-compose-*.json .json)"
  echo "$program"
}

# require PROGRAM... names all missing programs at once.
require() {
  local absent
  absent=$(missing "$PATH${JAVA_HOME:+:$JAVA_HOME/bin}" "$@")
  [ -z "$absent" ] || die "the tests need these programs on PATH: $absent"
}

install_for_test() {
  if command -v apt-get >/dev/null; then
    require javac mvn
  else
    require javac mvn etcd etcdctl
  fi
  scripts/install.sh etcd >/dev/null
  # From etcd 3.6 on, only etcdutl restores a snapshot.
  if command -v etcd >/dev/null && [[ "$(etcd --version)" != "etcd Version: 3."[45].* ]]; then require etcdutl; fi
}

install_for_test_all() {
  say "make test SUITE=all needs root or passwordless sudo: to install the Debian packages that are missing, to start a container" \
    "engine and build its images unless one is running and can pull them, and to shape networks. make test needs no root."
  [ "$(id -u)" -eq 0 ] || sudo -n true 2>/dev/null || die "this user is not root, and has no passwordless sudo"
  if command -v apt-get >/dev/null; then
    local packages=()
    require javac mvn
    command -v git >/dev/null || packages+=(git)
    dpkg -s libpopt0 >/dev/null 2>&1 || packages+=(libpopt0) # logrotate needs it.
    [ -z "$(missing "$PATH" ip tc)" ] || packages+=(iproute2)
    [ ${#packages[@]} -eq 0 ] || install_packages "${packages[@]}"
    scripts/install.sh engine
    scripts/install.sh newer-etcd >/dev/null
  else
    require javac mvn etcd etcdctl etcdutl shellcheck git ip tc docker prometheus logrotate
  fi
  scripts/install.sh postgresql >/dev/null
  scripts/install.sh prometheus >/dev/null
  scripts/install.sh logrotate >/dev/null
  scripts/install.sh kubernetes >/dev/null
}

case "${1:-}" in
  test) install_for_test ;;
  test-all)
    install_for_test_all
    install_for_test
    ;;
  programs) install_programs "${@:2}" ;;
  etcd) if [ $# -gt 1 ]; then install_etcd_release "$2"; else install_etcd; fi ;;
  newer-etcd) install_newer_etcd ;;
  logrotate) install_programs logrotate logrotate logrotate libpopt0 ;;
  prometheus) install_programs prometheus "prometheus promtool" prometheus ;;
  shellcheck) install_programs shellcheck shellcheck shellcheck ;;
  postgresql) install_postgresql ;;
  kubernetes) install_kubernetes ;;
  engine) install_engine ;;
  compose) install_compose ;;
  *) die "name one of: test, test-all, etcd [VERSION], newer-etcd, logrotate, prometheus, shellcheck, postgresql, kubernetes, engine, compose" ;;
esac
