#!/usr/bin/env bash
# Restores one stopped member of a standby with a higher revision, as docs/install.md describes.
# The member keeps its configuration. Its old data is renamed, and not deleted.
set -euo pipefail

fail() {
  echo "$1" >&2
  exit 2
}

usage="Usage: $0 SNAPSHOT REVISIONS --data-dir DIRECTORY --wal-dir DIRECTORY|none
  --name NAME --initial-advertise-peer-urls URLS --initial-cluster MEMBERS"
[[ $# -ge 2 && $2 =~ ^[1-9][0-9]{0,17}$ ]] || fail "$usage"
snapshot=$1 revisions=$2 data='' wal='' name='' urls='' members=''
shift 2
while [ "$#" -gt 0 ]; do
  if [[ $1 == --*=* ]]; then set -- "${1%%=*}" "${1#*=}" "${@:2}"; fi
  [ "$#" -ge 2 ] || fail "$usage"
  case $1 in
    --data-dir) data=$(realpath -- "$2") ;;
    --wal-dir) wal=$2 ;;
    --name) name=$2 ;;
    --initial-advertise-peer-urls) urls=$2 ;;
    --initial-cluster) members=$2 ;;
    *) fail "$usage" ;;
  esac
  shift 2
done
[[ $data && $wal && $name && $urls && $members ]] || fail "$usage"
# Only the operator knows which log is in use, because an earlier restore may have left an unused one.
if [ "$wal" = none ]; then wal=$data/member/wal; else wal=$(realpath -m -- "$wal"); fi

# etcd derives the cluster ID from the token. The restored members therefore reject one that still has
# its old data, or that was restored from another snapshot or with another number.
token=bump-$({ cat -- "$snapshot" && echo "$revisions"; } | sha256sum | cut -c1-12)

for leftover in "$data"/bump-*.*; do
  suffix=before-$(basename "${leftover%.*}")
  [ ! -e "$leftover" ] || fail "A bump was interrupted. Keep the member stopped, undo that bump, and repeat this command:
  1. If $data/member.$suffix exists, put it in the place of $data/member.
  2. If $wal.$suffix exists, put it in the place of $wal.
  3. Delete $leftover."
done
[ ! -e "$data/member.before-$token" ] ||
  fail "This bump was already run in $data, with the cluster token $token. Another bump needs a new snapshot."
[ -f "$data/member/snap/db" ] || fail "$data is not the data directory of an etcd member."
# A member would replay its old write-ahead log over the restored keys, which sets values back.
logs=("$wal"/*.wal)
[ -f "${logs[0]}" ] || fail "$wal has no write-ahead log. Pass the --wal-dir of this member."
exec 3<"$data/member/snap/db"
flock --nonblock 3 || fail "etcd is still using $data. Stop all members of the standby first."

tool=$(command -v etcdutl || echo etcdctl)
new=$(mktemp -d "$data/$token.XXXXXX")
"$tool" snapshot restore "$snapshot" --bump-revision "$revisions" --mark-compacted --data-dir "$new/data" \
  --name "$name" --initial-advertise-peer-urls "$urls" --initial-cluster "$members" --initial-cluster-token "$token" ||
  { rm -r "$new" && fail "The restore has failed, and the member is unchanged."; }
chown -R --reference="$data/member" "$new"

# In this order, the old log never meets the new keys, even if the script is interrupted.
if [[ $wal != "$data"/member/* ]]; then mv -vT "$wal" "$wal.before-$token"; fi
mv -vT "$data/member" "$data/member.before-$token"
mv -T "$new/data/member" "$data/member"
if [ "$wal" != "$data/member/wal" ]; then mv -T "$data/member/wal" "$wal"; fi
rmdir "$new/data" "$new"
echo "Restored $name with the cluster token $token. Start the members when all have printed this token."
