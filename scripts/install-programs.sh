#!/usr/bin/env bash
# install-programs.sh NAME "PROGRAM..." PACKAGE... makes programs available to the tests, and prints the directory that holds them.
# Unless they are on PATH, it downloads Debian's packages and unpacks them into the user's cache. It installs no package and starts
# no service, so it needs no root. APT_SUITE selects the packages of another release of the distribution.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

name=$1
read -ra programs <<<"$2"
packages=("${@:3}")
home=$PICSOU_CACHE/programs/$name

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
