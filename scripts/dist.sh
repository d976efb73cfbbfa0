#!/usr/bin/env bash
# dist.sh [DIRECTORY] collects the files of a release from a finished build, by default in build/dist:
# picsou-VERSION.tar.gz, which runs the picsou command with Java alone and includes the plugins; the two plugin archives; an
# SBOM for each archive; the jar and the POM of picsou-testcontainers; a Maven repository, as a directory and as an archive;
# and SHA256SUMS. A DIRECTORY that is given must not exist yet. dist.sh --unpack-plugins only unpacks the plugins into build/plugins.
set -euo pipefail
unset CDPATH
dist=${1:-}
[[ -z "$dist" || "$dist" == /* ]] || dist=$PWD/$dist
cd "$(dirname "$0")/.."
. scripts/lib.sh

# collect_sbom MODULE NAME
collect_sbom() {
  if [ -f "$1/target/sbom.json" ]; then
    cp "$1/target/sbom.json" "$dist/$2.cdx.json"
  else
    say "$2 gets no SBOM, because this build has none; make dist builds a complete release"
  fi
}

# pack DIRECTORY ARCHIVE. GNU tar packs the same files into the same bytes, whatever their order, times, owners and umask.
pack() {
  if [[ "$("$tar" --version)" == *GNU* ]]; then
    "$tar" -C "$dist" -c --format=gnu --sort=name --mtime="$(property project.build.outputTimestamp)" \
      --owner=0 --group=0 --numeric-owner --mode='a=rX,u+w,a-s' "$1" | gzip -n >"$dist/$2.tar.gz"
  else
    say "$2.tar.gz is not reproducible; for a release, install GNU tar as tar or gtar"
    # The variable keeps macOS from adding files named ._*.
    COPYFILE_DISABLE=1 "$tar" -czf "$dist/$2.tar.gz" -C "$dist" "$1"
  fi
}

# publish MODULE ARTIFACT copies the files that Maven has built, and adds their checksums.
publish() {
  local directory=$dist/maven-repository/io/picsou/$2/$version file
  [ -f "$1/target/$2-$version.pom" ] || die "$2 is not built; run make dist"
  mkdir -p "$directory"
  for file in "$2-$version"{.pom,.jar,-sources.jar,-javadoc.jar,-plugin.zip}; do
    [ -f "$1/target/$file" ] || continue
    cp "$1/target/$file" "$directory/"
    checksum 1 <"$directory/$file" | cut -d ' ' -f 1 >"$directory/$file.sha1"
  done
}

# Copies the libraries, the connectors and their plugin archives, picsou-testcontainers and the BOM into a Maven repository. Sources
# and Javadoc are included if the build had the profile "release". Unlike mvn deploy, it writes no timestamps, so a release stays reproducible.
write_maven_repository() {
  publish . picsou
  for pom in {lib/*,packaging/picsou-grpc-stand-ins,picsou-connect-*,tools/picsou-testcontainers}/pom.xml; do
    module=${pom%/pom.xml}
    # The code that keeps a standby is no public API, and no published artifact needs it.
    [[ "$module" == */picsou-standby ]] || publish "$module" "${module##*/}"
  done
}

# Puts what docker-compose.yml mounts into build/: the unpacked plugin archives, the agent that shows JMX to Prometheus, and the link's secret.
unpack_plugins() {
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
}

if [ "${1:-}" = --unpack-plugins ]; then
  unpack_plugins
  exit
fi

tar=$(command -v gtar || echo tar)
class_path=packaging/picsou-dist/target/class-path
[ -f "$class_path" ] || die "there is no build; run make dist"
version=$(property revision)
name=picsou-$version

if [ -z "$dist" ]; then
  dist=build/dist
  rm -rf "$dist"
fi
[ ! -e "$dist" ] || die "$dist exists already"
mkdir -p "$dist/$name/lib" "$dist/$name/plugins"
IFS=: read -ra jars <<<"$(<"$class_path")"
cp "${jars[@]}" "$dist/$name/lib/"
cp -r picsou LICENSE NOTICE README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md docs examples "$dist/$name/"
rm -rf "$dist/$name"/examples/*/target
collect_sbom packaging/picsou-dist "$name"
[ ! -f "$dist/$name.cdx.json" ] || cp "$dist/$name.cdx.json" "$dist/$name/sbom.cdx.json"
for module in picsou-connect-source picsou-connect-sink; do
  cp "$module/target/$module-$version-plugin.zip" "$dist/"
  cp "$module/target/$module-$version-plugin.zip" "$dist/$name/plugins/"
  collect_sbom "$module" "$module-$version"
done
cp "tools/picsou-testcontainers/target/picsou-testcontainers-$version".{jar,pom} "$dist/"
write_maven_repository
pack maven-repository "maven-repository-$version"
pack "$name" "$name"
rm -r "${dist:?}/$name"
(cd "$dist" && export LC_ALL=C && checksum 256 -- *.* >SHA256SUMS)
ls -lh "$dist"
