# Side A of a link for Strimzi 1.0 or newer: three Connect workers that read etcd and send. `make images` builds the image.
#   kubectl create configmap picsou-metrics --from-file=examples/prometheus/jmx-exporter.yml
#   kubectl apply -f connect-b.yaml -f connect-a.yaml
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata:
  name: worker-a
  annotations:
    strimzi.io/use-connector-resources: "true"
spec:
  replicas: 3
  image: picsou-connect:1.0.0
  bootstrapServers: kafka-a-kafka-bootstrap:9092
  groupId: worker-a
  configStorageTopic: worker-a-config
  offsetStorageTopic: worker-a-offset
  statusStorageTopic: worker-a-status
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
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: a-to-b-etcd-source
  labels:
    strimzi.io/cluster: worker-a
spec:
  class: io.picsou.connect.source.EtcdSourceConnector
  tasksMax: 3
  config:
    topic: "a"
    rsm.id: "a"
    etcd.endpoints: "http://a0:2379,http://a1:2379,http://a2:2379"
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
  name: a-to-b-picsou-sink
  labels:
    strimzi.io/cluster: worker-a
spec:
  class: io.picsou.connect.sink.PicsouSinkConnector
  tasksMax: 3
  config:
    topics: "a"
    picsou.link.id: "a-to-b"
    picsou.sending.cluster: "a"
    picsou.sending.replicas: "0,1,2"
    picsou.receiving.cluster: "b"
    picsou.receiving.replicas: "0,1,2"
    picsou.receiving.places: "worker-b-connect-0.worker-b-connect:7100-7109,worker-b-connect-1.worker-b-connect:7100-7109,worker-b-connect-2.worker-b-connect:7100-7109"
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
