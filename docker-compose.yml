# Two etcd clusters, A and B, of three members each; one Kafka broker; one Connect worker per side with the built plugin
# archives; and a one-shot service that registers the connectors of examples/connect. What is put into A arrives in B.
#
#   make build          # jars, archives, and the archives unpacked in build/plugins
#   docker compose up -d
#   docker compose exec a0 etcdctl put greeting hello
#   docker compose exec b0 etcdctl get greeting
#
# `docker compose --profile watch up -d` adds Prometheus, and Grafana at http://localhost:13000 with dashboards of the link.
#
# ETCD_IMAGE, KAFKA_IMAGE, PROMETHEUS_IMAGE and GRAFANA_IMAGE name other images; `make up` builds local ones of the first
# three where these cannot be pulled.

x-etcd: &etcd
  image: ${ETCD_IMAGE:-quay.io/coreos/etcd:v3.6.17}
  command: [/usr/local/bin/etcd]

x-etcd-settings: &etcd-settings
  ETCD_DATA_DIR: /tmp/etcd
  ETCD_AUTO_COMPACTION_RETENTION: 1h
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380

x-a: &a
  <<: *etcd-settings
  ETCD_INITIAL_CLUSTER_TOKEN: a
  ETCD_INITIAL_CLUSTER: a0=http://a0:2380,a1=http://a1:2380,a2=http://a2:2380

x-b: &b
  <<: *etcd-settings
  ETCD_INITIAL_CLUSTER_TOKEN: b
  ETCD_INITIAL_CLUSTER: b0=http://b0:2380,b1=http://b1:2380,b2=http://b2:2380

x-kafka: &kafka
  image: ${KAFKA_IMAGE:-apache/kafka:4.4.0}
  # The build puts the link's secret into this file. Without a build, Compose stops here and names it. Docker
  # would otherwise create the missing mounts as root.
  env_file: build/run-make-build-first.env
  environment:
    KAFKA_HEAP_OPTS: -Xmx512m ${PICSOU_JAVA_OPTIONS:-}
  # With SELinux, containers can read a mount only with the label that z gives it.
  volumes:
    - ./examples/compose:/picsou:ro,z
    - ./examples/connect:/connectors:ro,z
    - ./build/plugins:/plugins:ro,z
    - ./build/jmx-exporter:/jmx-exporter:ro,z
    - ./examples/prometheus:/prometheus:ro,z

services:
  a0:
    <<: *etcd
    environment:
      <<: *a
      ETCD_NAME: a0
      ETCD_ADVERTISE_CLIENT_URLS: http://a0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://a0:2380
    ports: ["127.0.0.1:${PICSOU_A_PORT-12379}:2379"]
  a1:
    <<: *etcd
    environment:
      <<: *a
      ETCD_NAME: a1
      ETCD_ADVERTISE_CLIENT_URLS: http://a1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://a1:2380
  a2:
    <<: *etcd
    environment:
      <<: *a
      ETCD_NAME: a2
      ETCD_ADVERTISE_CLIENT_URLS: http://a2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://a2:2380

  b0:
    <<: *etcd
    environment:
      <<: *b
      ETCD_NAME: b0
      ETCD_ADVERTISE_CLIENT_URLS: http://b0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://b0:2380
    ports: ["127.0.0.1:${PICSOU_B_PORT-22379}:2379"]
  b1:
    <<: *etcd
    environment:
      <<: *b
      ETCD_NAME: b1
      ETCD_ADVERTISE_CLIENT_URLS: http://b1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://b1:2380
  b2:
    <<: *etcd
    environment:
      <<: *b
      ETCD_NAME: b2
      ETCD_ADVERTISE_CLIENT_URLS: http://b2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://b2:2380

  kafka:
    <<: *kafka
    command: [/picsou/broker.sh]

  worker-a:
    <<: *kafka
    command: [/picsou/worker.sh, a]
    depends_on: [kafka]
    restart: on-failure
    environment:
      KAFKA_HEAP_OPTS: >-
        -Xmx1g ${PICSOU_JAVA_OPTIONS:-} -Djava.rmi.server.hostname=localhost
        -Dcom.sun.management.jmxremote.port=19083 -Dcom.sun.management.jmxremote.rmi.port=19083
        -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false
        -javaagent:/jmx-exporter/jmx_prometheus_javaagent.jar=9404:/prometheus/jmx-exporter.yml
    ports:
      - "127.0.0.1:${PICSOU_WORKER_A_PORT-18083}:8083"
      - "127.0.0.1:${PICSOU_JMX_A_PORT-19083}:19083"
  worker-b:
    <<: *kafka
    command: [/picsou/worker.sh, b]
    depends_on: [kafka]
    restart: on-failure
    environment:
      KAFKA_HEAP_OPTS: >-
        -Xmx1g ${PICSOU_JAVA_OPTIONS:-} -Djava.rmi.server.hostname=localhost
        -Dcom.sun.management.jmxremote.port=29083 -Dcom.sun.management.jmxremote.rmi.port=29083
        -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false
        -javaagent:/jmx-exporter/jmx_prometheus_javaagent.jar=9404:/prometheus/jmx-exporter.yml
    ports:
      - "127.0.0.1:${PICSOU_WORKER_B_PORT-28083}:8083"
      - "127.0.0.1:${PICSOU_JMX_B_PORT-29083}:29083"

  connectors:
    <<: *kafka
    command: [/picsou/register.sh, a, b]
    depends_on: [worker-a, worker-b]

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.53.5}
    profiles: [watch]
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/tmp/prometheus]
    volumes:
      - ./examples/prometheus:/etc/prometheus:ro,z
    ports: ["127.0.0.1:${PICSOU_PROMETHEUS_PORT-19090}:9090"]

  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:11.6.0}
    profiles: [watch]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/link.json
    volumes:
      - ./examples/grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./examples/grafana:/dashboards:ro,z
    ports: ["127.0.0.1:${PICSOU_GRAFANA_PORT-13000}:3000"]
