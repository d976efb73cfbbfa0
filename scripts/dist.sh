#!/usr/bin/env bash
# dist.sh [DIRECTORY] collects the files of a release from a finished build, by default in build/dist:
# picsou-VERSION.tar.gz, which runs the picsou command with Java alone; the two plugin archives; the jar and the POM of
# picsou-testcontainers; and SHA256SUMS. A DIRECTORY that is given must not exist yet.
set -euo pipefail
unset CDPATH
dist="${1:+$(realpath -m "$1")}"
cd "$(dirname "$0")/.."
. scripts/lib.sh

class_path=tools/picsou-cli/target/class-path
[ -f "$class_path" ] || die "there is no build; run make dist"
version=$(sed -n 's|^ *<revision>\(.*\)</revision>$|\1|p' pom.xml)
name=picsou-$version

if [ -z "$dist" ]; then
  dist=build/dist
  rm -rf "$dist"
fi
[ ! -e "$dist" ] || die "$dist exists already"
mkdir -p "$dist/$name/lib" "$dist/$name/examples"
IFS=: read -ra jars <<<"$(<"$class_path")"
cp "tools/picsou-cli/target/picsou-cli-$version.jar" "${jars[@]}" "$dist/$name/lib/"
cp picsou LICENSE ./*.md "$dist/$name/"
cp -r docs "$dist/$name/"
cp -r examples/. "$dist/$name/examples/"
for module in picsou-connect-source picsou-connect-sink; do
  cp "$module/target/$module-$version-plugin.zip" "$dist/"
done
cp "tools/picsou-testcontainers/target/picsou-testcontainers-$version".{jar,pom} "$dist/"
tar -C "$dist" -czf "$dist/$name.tar.gz" "$name"
rm -r "${dist:?}/$name"
(cd "$dist" && sha256sum -- * >SHA256SUMS)
ls -lh "$dist"
