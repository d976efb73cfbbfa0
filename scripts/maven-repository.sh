#!/usr/bin/env bash
# maven-repository.sh DIRECTORY VERSION copies a finished build into a Maven repository: the libraries, the connectors and
# their plugin archives, picsou-testcontainers and the BOM. Sources and Javadoc are included if the build had the profile "release".
# Unlike mvn deploy, it writes no timestamps, so a release stays reproducible.
set -euo pipefail
unset CDPATH
repository=${1:?usage: maven-repository.sh DIRECTORY VERSION}
[[ "$repository" == /* ]] || repository=$PWD/$repository
version=${2:?name the version of the build}
cd "$(dirname "$0")/.."
. scripts/lib.sh

# publish MODULE ARTIFACT copies the files that Maven has built, and adds their checksums.
publish() {
  local directory=$repository/io/picsou/$2/$version file
  [ -f "$1/target/$2-$version.pom" ] || die "$2 is not built; run make dist"
  mkdir -p "$directory"
  for file in "$2-$version"{.pom,.jar,-sources.jar,-javadoc.jar,-plugin.zip}; do
    [ -f "$1/target/$file" ] || continue
    cp "$1/target/$file" "$directory/"
    checksum 1 <"$directory/$file" | cut -d ' ' -f 1 >"$directory/$file.sha1"
  done
}

publish . picsou
for pom in {lib/*,picsou-connect-*,tools/picsou-testcontainers}/pom.xml; do
  module=${pom%/pom.xml}
  # The test kit and the controller of a pair are no public API, and no published artifact needs them.
  [[ "$module" =~ /picsou-(testkit|pair)$ ]] || publish "$module" "${module##*/}"
done
