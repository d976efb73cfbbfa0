#!/usr/bin/env bash
# Makes build/dist from a finished build: picsou-VERSION.tar.gz, which runs the picsou command with Java alone, the two
# plugin archives beside it, and their checksums: sha256sum -c SHA256SUMS
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

class_path=tools/picsou-cli/target/class-path
[ -f "$class_path" ] || die "there is no build; run make dist"
version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' pom.xml)
name=picsou-$version

rm -rf build/dist
mkdir -p "build/dist/$name/lib" "build/dist/$name/examples"
IFS=: read -ra jars <<<"$(<"$class_path")"
cp "tools/picsou-cli/target/picsou-cli-$version.jar" "${jars[@]}" "build/dist/$name/lib/"
cp picsou LICENSE ./*.md "build/dist/$name/"
cp -r docs "build/dist/$name/"
cp -r examples/. "build/dist/$name/examples/"
for module in picsou-connect-source picsou-connect-sink; do
  cp "$module/target/$module-$version-plugin.zip" build/dist/
done
tar -C build/dist -czf "build/dist/$name.tar.gz" "$name"
rm -r "build/dist/$name"
(cd build/dist && sha256sum -- * >SHA256SUMS)
ls -lh build/dist
