#!/bin/sh
# broker.sh [CONFIGURATION] runs a single broker and controller. Its storage is formatted at the first start.
set -eu
config=${1:-/picsou/broker.properties}
/opt/kafka/bin/kafka-storage.sh format --ignore-formatted \
  --cluster-id "${CLUSTER_ID:-cGljc291LWV4YW1wbGUxMQ}" --config "$config"
exec /opt/kafka/bin/kafka-server-start.sh "$config"
