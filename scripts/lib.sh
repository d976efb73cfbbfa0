# shellcheck shell=bash
# What the scripts share. Sourced, never run.

# One place outside the clone, so that programs, images and a running engine survive `make clean` and a fresh clone.
PICSOU_CACHE="${PICSOU_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/picsou}"
[[ "$PICSOU_CACHE" == /* ]] || PICSOU_CACHE=$PWD/$PICSOU_CACHE

# Debian keeps dockerd and debootstrap where only root looks.
PATH="$PATH:/usr/sbin:/sbin"

# macOS has no timeout command.
if ! command -v timeout >/dev/null; then
  timeout() {
    shift
    "$@"
  }
fi

say() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
}

die() {
  say "$*"
  exit 1
}

# property NAME prints a property of the root POM.
property() {
  sed -n "s|^ *<$1>\(.*\)</$1>\$|\1|p" pom.xml
}

# checksum ALGORITHM [FILE...] prints SHA checksums, where ALGORITHM is 1 or 256. Older releases of macOS have only shasum.
checksum() {
  if command -v "sha$1sum" >/dev/null; then
    "sha$1sum" "${@:2}"
  else
    shasum -a "$@"
  fi
}

# missing SEARCH_PATH PROGRAM... prints the programs that are not in the search path, on one line.
missing() {
  local search_path=$1 program absent=
  shift
  for program in "$@"; do
    PATH=$search_path command -v "$program" >/dev/null || absent+=" $program"
  done
  echo "${absent# }"
}

# lock_installation NAME waits until no other script installs NAME, and holds the lock until this script ends.
lock_installation() {
  command -v flock >/dev/null || return 0
  mkdir -p "$PICSOU_CACHE/programs"
  exec 9>"$PICSOU_CACHE/programs/$1.lock"
  flock --wait 1800 9 || die "another installation of $1 has not finished in 30 minutes"
}

# link_from_cache NAME DIRECTORY makes DIRECTORY this checkout's .picsou/NAME. Tests look for programs on PATH, and then in
# .picsou/NAME/usr/bin. A read-only checkout runs no tests, so it needs no link.
link_from_cache() {
  [ -w . ] || return 0
  [ "$(readlink ".picsou/$1")" != "$2" ] || return 0
  mkdir -p .picsou
  rm -rf ".picsou/$1"
  ln -s "$2" ".picsou/$1"
}

# engine_answers HOST asks the engine at that DOCKER_HOST, or that of the current Docker context if HOST is empty.
engine_answers() {
  DOCKER_HOST=$1 timeout 10 docker version --format '{{.Server.Version}}' >/dev/null 2>&1
}

# Prints the address of the engine that the docker command uses.
configured_engine() {
  echo "${DOCKER_HOST:-$(timeout 10 docker context inspect --format '{{.Endpoints.docker.Host}}' 2>/dev/null)}"
}

# Prints the DOCKER_HOST of a running container engine: that of the docker command, the default one, or that of containers.sh.
# It prints nothing for a context that needs more than an address, such as certificates. Fails if no engine answers.
running_engine() {
  local host hosts=("$(configured_engine)")
  [ -n "${DOCKER_HOST:-}" ] || hosts+=("" unix:///var/run/docker.sock)
  for host in "${hosts[@]}" "unix://$PICSOU_CACHE/engine/docker.sock"; do
    if engine_answers "$host"; then
      echo "$host"
      return
    fi
  done
  return 1
}

# Points the following commands at a running engine, and starts one if none answers.
use_engine() {
  DOCKER_HOST="$(scripts/containers.sh --engine)"
  if [ -n "$DOCKER_HOST" ]; then export DOCKER_HOST; else unset DOCKER_HOST; fi
}

# install_from_conda_forge PREFIX PACKAGE... fails if micromamba, mamba and conda are all missing.
install_from_conda_forge() {
  local installer
  installer=$(command -v micromamba || command -v mamba || command -v conda) || return
  say "installing ${*:2} from conda-forge into $1"
  rm -rf "$1"
  mkdir -p "${1%/*}"
  timeout 900 "$installer" create --yes --quiet --prefix "$1" --override-channels --channel conda-forge "${@:2}" >&2 </dev/null
}

# Runs a command as root: directly, or by sudo without a prompt.
as_root() {
  if [ "$(id -u)" -eq 0 ]; then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo -n "$@" || die "'$*' needs root; run it once by hand, then try again"
  else
    die "'$*' needs root and there is no sudo; run it once as root, then try again"
  fi
}

# install_packages PACKAGE... installs Debian packages that are missing; bounded in time.
install_packages() {
  local wanted=() package
  for package in "$@"; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || wanted+=("$package")
  done
  [ ${#wanted[@]} -eq 0 ] && return
  command -v apt-get >/dev/null || die "please install: ${wanted[*]} (only Debian's apt-get is automated)"
  say "installing these Debian packages, which needs root: ${wanted[*]}"
  as_root timeout 600 apt-get -qq update
  as_root env DEBIAN_FRONTEND=noninteractive timeout 900 \
    apt-get -qq install -y --no-install-recommends "${wanted[@]}" </dev/null >&2
}

# within SECONDS COMMAND... repeats the command until it succeeds; fails after that many seconds.
within() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.5
  done
}
