#!/usr/bin/env bash
# Creates the passwords and certificates of docs/install.md in a new directory.
set -euo pipefail

if [ "$#" -ne 3 ] && [ "$#" -ne 4 ]; then
  echo "Usage: $0 DIRECTORY WORKERS_OF_A WORKERS_OF_B [SECRETS_FILE]" >&2
  echo "Separate the DNS names of a side's workers with commas. Without a file, the passwords are random." >&2
  exit 2
fi

umask 077
unset CDPATH
scripts=$(cd -- "$(dirname "$0")" && pwd)
if [ "$#" -eq 4 ]; then
  STORE_PASSWORD=$("$scripts/read-secret.sh" "$4" store.password)
  if ! LC_ALL=C grep -qE '^[ -~]{6,}$' <<<"$STORE_PASSWORD"; then
    echo "Java needs a store.password of at least six characters, all in ASCII." >&2
    exit 2
  fi
fi
# This fails if the directory exists, so that a second run cannot replace the authorities.
mkdir -- "$1"
if [ "$#" -eq 4 ]; then
  cp -- "$4" "$1/secrets.properties"
else
  printf 'store.password=%s\netcd.password=%s\n' "$(openssl rand -hex 24)" "$(openssl rand -hex 24)" >"$1/secrets.properties"
fi
cd -- "$1"
STORE_PASSWORD=$("$scripts/read-secret.sh" secrets.properties store.password)
export STORE_PASSWORD
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -nodes)

# authority NAME STORE... creates a certificate authority, and adds it to trust stores.
authority() {
  openssl req -x509 "${new_key[@]}" -days 3650 -subj "/CN=picsou-$1" -keyout "$1.key" -out "$1.pem"
  for store in "${@:2}"; do
    keytool -importcert -noprompt -alias "$1" -file "$1.pem" -keystore "$store" -storepass:env STORE_PASSWORD
  done
}

# request NAME EXTENSION creates a key, and what renew-certificates.sh needs to certify it.
request() {
  echo "$2" >"$1.ext"
  openssl req "${new_key[@]}" -subj "/CN=$1" -keyout "$1.key" -out "$1.csr"
}

# A link's certificate names each replica of its side: the members of etcd, or the copies of a log file.
authority ca trust.p12
for side in a b; do
  request $side "subjectAltName=URI:picsou://$side/0,URI:picsou://$side/1,URI:picsou://$side/2"
done

# Every client that the REST API trusts is an administrator, so it trusts only its own site's workers and the operator.
authority rest-a-ca rest-a-trust.p12
authority rest-b-ca rest-b-trust.p12
authority operator-ca rest-a-trust.p12 rest-b-trust.p12
request rest-a "subjectAltName=DNS:${2//,/,DNS:}"
request rest-b "subjectAltName=DNS:${3//,/,DNS:}"
request operator extendedKeyUsage=clientAuth
cat rest-a-ca.pem rest-b-ca.pem >rest-ca.pem

"$scripts/renew-certificates.sh" .
