#!/usr/bin/env bash
# Issues the certificates in a directory of create-secrets.sh for one year. Keys and authorities stay the same.
set -euo pipefail

if [ "$#" -ne 1 ]; then
  echo "Usage: $0 DIRECTORY" >&2
  exit 2
fi

STORE_PASSWORD=$("$(dirname "$0")/read-secret.sh" "$1/secrets.properties" store.password)
export STORE_PASSWORD
umask 077
unset CDPATH
cd -- "$1"

for name in a b rest-a rest-b operator; do
  # A directory of release 1.4.0 has one authority, and no separate certificates for the REST API.
  if [[ $name == rest-* && ! -e $name.csr ]]; then continue; fi
  authority=ca
  if [ -e "$name-ca.pem" ]; then authority=$name-ca; fi
  openssl x509 -req -in "$name.csr" -CA "$authority.pem" -CAkey "$authority.key" -CAcreateserial -days 365 \
    -extfile "$name.ext" -out "$name.pem"
  if [ "$name" != operator ]; then
    openssl pkcs12 -export -in "$name.pem" -inkey "$name.key" -passout env:STORE_PASSWORD -out "$name.p12"
  fi
done
