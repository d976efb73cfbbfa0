#!/usr/bin/env bash
# Prints a password of a properties file as Java and Kafka read it, or fails.
set -euo pipefail
export LC_ALL=C

fail() {
  echo "$1" >&2
  exit 2
}

[ "$#" -eq 2 ] || fail "Usage: $0 SECRETS_FILE NAME"
[ -r "$1" ] || fail "Cannot read $1."
text=$(iconv -f UTF-8 -t UTF-8 <"$1" 2>/dev/null) || fail "$1 has another encoding. Save it as UTF-8."
text=${text//$'\r\n'/$'\n'}

continued='(^|[^\])(\\\\)*\\$'
setting="^${2//./[.]}([[:space:]]*[=:]|[[:space:]]|\$)(.*)"
line='' value=''
while IFS= read -r part; do
  line+=${part#"${part%%[![:space:]]*}"}
  if [[ $line != [#!]* && $line =~ $continued ]]; then
    line=${line%?}
    continue
  fi
  # The last of several values counts.
  if [[ $line =~ $setting ]]; then value=${BASH_REMATCH[2]}; fi
  line=
done <<<"${text//$'\r'/$'\n'}"$'\n'

unsupported='(^|[^\])(\\\\)*\\[fnrtu]'
if [[ $value =~ $unsupported ]]; then
  fail "$2 in $1 has an escape sequence. Write the character itself, and a backslash twice."
fi
value=$(sed -e 's/\\\(.\)/\1/g' -e 's/^[[:space:]]*//' -e 's/[[:space:]]*$//' <<<"$value")
[ -n "$value" ] || fail "$1 has no $2. The file must be in UTF-8, without a byte-order mark."
printf '%s\n' "$value"
