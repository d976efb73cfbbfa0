#!/usr/bin/env bash
# maven-repository.sh DIRECTORY writes a Maven repository from a finished build: the libraries, the connectors,
# picsou-testcontainers and the BOM. Sources and Javadoc are included if the build had the profile "release".
# Unlike mvn deploy, it writes no timestamps, so a release stays reproducible.
set -euo pipefail
unset CDPATH
repository="$(realpath -m "${1:?usage: maven-repository.sh DIRECTORY}")"
cd "$(dirname "$0")/.."
. scripts/lib.sh

# property NAME prints a property of the root POM.
property() {
  sed -n "s|^ *<$1>\(.*\)</$1>\$|\1|p" pom.xml
}

version=$(property revision)
modules=()
for pom in {lib/*,picsou-connect-*,tools/picsou-testcontainers}/pom.xml; do
  # The test kit and the controller of a pair are no public API, and no published artifact needs them.
  [[ "$pom" =~ /picsou-(testkit|pair)/ ]] || modules+=("${pom%/pom.xml}")
done

# publish ARTIFACT SUFFIX stores standard input with its checksum.
publish() {
  local file="$repository/io/picsou/$1/$version/$1-$version$2"
  mkdir -p "${file%/*}"
  cat >"$file"
  sha1sum <"$file" | cut -d ' ' -f 1 >"$file.sha1"
}

# publish_pom ARTIFACT FILE
publish_pom() {
  sed "s|[$]{revision}|$version|g" "$2" | publish "$1" .pom
}

bom() {
  cat <<END
<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.picsou</groupId>
  <artifactId>picsou-bom</artifactId>
  <version>$version</version>
  <packaging>pom</packaging>
  <description>The versions of Picsou's artifacts, and of the libraries that its links need.</description>
  <dependencyManagement>
    <dependencies>
END
  printf "      <dependency><groupId>io.picsou</groupId><artifactId>%s</artifactId><version>$version</version></dependency>\n" "${modules[@]##*/}" |
    LC_ALL=C sort
  # Without these, Maven mixes versions of Netty's modules, and links fail at run time.
  printf '      <dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version><type>pom</type><scope>import</scope></dependency>\n' \
    io.netty netty-bom "$(property netty.version)" \
    io.grpc grpc-bom "$(property grpc.version)" \
    com.google.protobuf protobuf-bom "$(property protobuf.version)"
  printf '    </dependencies>\n  </dependencyManagement>\n</project>\n'
}

publish_pom picsou pom.xml
bom | publish picsou-bom .pom
for module in "${modules[@]}"; do
  artifact=${module##*/}
  built=$module/target/$artifact-$version
  [ -f "$built.jar" ] || die "$module is not built; run make dist"
  if [ -f "$built.pom" ]; then pom=$built.pom; else pom=$module/pom.xml; fi
  publish_pom "$artifact" "$pom"
  for suffix in .jar -sources.jar -javadoc.jar; do
    [ ! -f "$built$suffix" ] || publish "$artifact" "$suffix" <"$built$suffix"
  done
done
