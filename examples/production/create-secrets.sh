#!/usr/bin/env bash
# Creates the passwords and certificates of docs/install.md in a new directory.
set -euo pipefail

if [ "$#" -ne 3 ]; then
  echo "Usage: $0 DIRECTORY WORKERS_OF_A WORKERS_OF_B" >&2
  echo "Separate the DNS names of a side's workers with commas." >&2
  exit 2
fi

umask 077
unset CDPATH
# This fails if the directory exists, so that a second run cannot replace the authority.
mkdir -- "$1"
cd -- "$1"

STORE_PASSWORD=$(openssl rand -hex 24)
export STORE_PASSWORD
etcd_password=$(openssl rand -hex 24)
printf 'store.password=%s\netcd.password=%s\n' "$STORE_PASSWORD" "$etcd_password" >secrets.properties

openssl req -x509 -newkey rsa:3072 -nodes -days 3650 -subj /CN=picsou-ca -keyout ca.key -out ca.pem
keytool -importcert -noprompt -file ca.pem -keystore trust.p12 -storepass:env STORE_PASSWORD

# certify NAME EXTENSION creates a key and a certificate. NAME.csr and NAME.ext stay for its renewal.
certify() {
  echo "$2" >"$1.ext"
  openssl req -newkey rsa:3072 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.csr"
  openssl x509 -req -in "$1.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -days 365 -extfile "$1.ext" -out "$1.pem"
}

# A side's certificate names one replica per etcd member for the link, and its workers for the REST API.
certify_side() {
  certify "$1" "subjectAltName=URI:picsou://$1/0,URI:picsou://$1/1,URI:picsou://$1/2,DNS:${2//,/,DNS:}"
  openssl pkcs12 -export -in "$1.pem" -inkey "$1.key" -passout env:STORE_PASSWORD -out "$1.p12"
}

certify_side a "$2"
certify_side b "$3"
certify operator extendedKeyUsage=clientAuth
