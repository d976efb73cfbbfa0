# Side B of a link: three Connect workers that receive and write to etcd. A's workers have to reach B's by the names in
# picsou.receiving.places. If each side has its own Kubernetes cluster, put the addresses of three load balancers there, on both sides.
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata:
  name: worker-b
  annotations:
    strimzi.io/use-connector-resources: "true"
spec:
  replicas: 3
  image: picsou-connect:1.0.0
  bootstrapServers: kafka-b-kafka-bootstrap:9092
  groupId: worker-b
  configStorageTopic: worker-b-config
  offsetStorageTopic: worker-b-offset
  statusStorageTopic: worker-b-status
  config:
    exactly.once.source.support: enabled
    scheduled.rebalance.max.delay.ms: 0
    config.storage.replication.factor: -1
    offset.storage.replication.factor: -1
    status.storage.replication.factor: -1
  resources:
    requests:
      memory: 2Gi
    limits:
      memory: 2Gi
  metricsConfig:
    type: jmxPrometheusExporter
    valueFrom:
      configMapKeyRef:
        name: picsou-metrics
        key: jmx-exporter.yml
---
# Strimzi closes all ports of its workers but its own.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: worker-b-receivers
spec:
  podSelector:
    matchLabels:
      strimzi.io/name: worker-b-connect
  ingress:
    - ports:
        - port: 7100
          endPort: 7109
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: a-to-b-picsou-source
  labels:
    strimzi.io/cluster: worker-b
spec:
  class: io.picsou.connect.source.PicsouSourceConnector
  tasksMax: 3
  config:
    topic: "b"
    picsou.link.id: "a-to-b"
    picsou.sending.cluster: "a"
    picsou.sending.replicas: "0,1,2"
    picsou.receiving.cluster: "b"
    picsou.receiving.replicas: "0,1,2"
    picsou.receiving.places: "worker-b-connect-0.worker-b-connect:7100-7109,worker-b-connect-1.worker-b-connect:7100-7109,worker-b-connect-2.worker-b-connect:7100-7109"
    picsou.listen: "0.0.0.0:7100-7109"
    exactly.once.support: "required"
    key.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    value.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    header.converter: "org.apache.kafka.connect.storage.StringConverter"
    producer.override.max.request.size: "16777216"
    producer.override.batch.size: "990000"
    producer.override.linger.ms: "5"
    producer.override.send.buffer.bytes: "-1"
    topic.creation.default.partitions: "3"
    topic.creation.default.replication.factor: "-1"
    topic.creation.default.cleanup.policy: "delete"
    topic.creation.default.retention.ms: "-1"
    topic.creation.default.max.message.bytes: "16777216"
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: a-to-b-etcd-sink
  labels:
    strimzi.io/cluster: worker-b
spec:
  class: io.picsou.connect.sink.EtcdSinkConnector
  tasksMax: 3
  config:
    topics: "b"
    rsm.id: "a"
    etcd.endpoints: "http://b0:2379,http://b1:2379,http://b2:2379"
    key.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    value.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    header.converter: "org.apache.kafka.connect.storage.StringConverter"
    consumer.override.isolation.level: "read_committed"
    consumer.override.max.partition.fetch.bytes: "16777216"
    consumer.override.max.poll.records: "5000"
    consumer.override.receive.buffer.bytes: "-1"
    consumer.override.allow.auto.create.topics: "false"
    consumer.override.partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"
    consumer.override.session.timeout.ms: "10000"
