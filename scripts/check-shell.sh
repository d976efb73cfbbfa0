#!/usr/bin/env bash
# Runs ShellCheck on every shell script of the project: each file that ends in .sh, or that starts with a shell's #! line.
set -euo pipefail
unset CDPATH
cd "$(dirname "$0")/.."
. scripts/lib.sh

directory=$(scripts/install.sh shellcheck)

scripts=()
while IFS= read -r -d '' file; do
  if [[ "$file" == *.sh ]] || head -n 1 "$file" | grep -qaE '^#!.*[/ ](ba|da)?sh( |$)'; then
    scripts+=("$file")
  fi
done < <(find . \( -name .git -o -name target -o -path ./build -o -path ./.picsou \) -prune -o \
  -type f \( -name '*.sh' -o -perm -u+x \) -print0)

"$directory/shellcheck" --external-sources "${scripts[@]}"
say "ShellCheck passed ${#scripts[@]} scripts"
