# The connectors from a to b as Strimzi resources, instead of `picsou connect`. There is no failover command for them.
# The operator then reverts changes made over REST and deletes other connectors, so never use both on one Connect cluster.
#   kubectl annotate kafkaconnect worker-a worker-b strimzi.io/use-connector-resources=true
#   kubectl apply -f connectors.yaml
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: managed-etcd-source
  labels:
    strimzi.io/cluster: worker-a
spec:
  class: io.picsou.connect.source.EtcdSourceConnector
  tasksMax: 3
  autoRestart:
    enabled: true
  config:
    topic: "a"
    rsm.id: "a"
    etcd.endpoints: "http://a0:2379,http://a1:2379,http://a2:2379"
    # A new target starts from a snapshot, so the topics must retain more than this interval.
    etcd.snapshot.interval.ms: "86400000"
    # If the source is restored from a backup or wiped, the target keeps its data.
    etcd.on.restore: "fail"
    key.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    value.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    header.converter: "org.apache.kafka.connect.storage.StringConverter"
    producer.override.acks: "all"
    producer.override.max.in.flight.requests.per.connection: "1"
    producer.override.max.request.size: "16777216"
    producer.override.batch.size: "990000"
    producer.override.linger.ms: "5"
    producer.override.send.buffer.bytes: "-1"
    producer.override.request.timeout.ms: "10000"
    producer.override.socket.connection.setup.timeout.ms: "2000"
    consumer.override.fetch.min.bytes: "65536"
    consumer.override.request.timeout.ms: "10000"
    consumer.override.socket.connection.setup.timeout.ms: "2000"
    admin.override.request.timeout.ms: "10000"
    admin.override.socket.connection.setup.timeout.ms: "2000"
    topic.creation.default.partitions: "3"
    topic.creation.default.replication.factor: "-1"
    topic.creation.default.cleanup.policy: "delete"
    topic.creation.default.retention.ms: "604800000"
    topic.creation.default.max.message.bytes: "16777216"
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: managed-picsou-sink
  labels:
    strimzi.io/cluster: worker-a
spec:
  class: io.picsou.connect.sink.PicsouSinkConnector
  tasksMax: 3
  autoRestart:
    enabled: true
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
    consumer.override.group.protocol: "classic"
    consumer.override.auto.offset.reset: "earliest"
    consumer.override.enable.auto.commit: "false"
    consumer.override.isolation.level: "read_committed"
    consumer.override.max.partition.fetch.bytes: "16777216"
    consumer.override.max.poll.records: "5000"
    consumer.override.receive.buffer.bytes: "-1"
    consumer.override.request.timeout.ms: "10000"
    consumer.override.socket.connection.setup.timeout.ms: "2000"
    consumer.override.allow.auto.create.topics: "false"
    consumer.override.partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"
    consumer.override.session.timeout.ms: "10000"
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: managed-picsou-source
  labels:
    strimzi.io/cluster: worker-b
spec:
  class: io.picsou.connect.source.PicsouSourceConnector
  tasksMax: 3
  autoRestart:
    enabled: true
  config:
    topic: "b"
    picsou.link.id: "a-to-b"
    picsou.sending.cluster: "a"
    picsou.sending.replicas: "0,1,2"
    picsou.receiving.cluster: "b"
    picsou.receiving.replicas: "0,1,2"
    picsou.receiving.places: "worker-b-connect-0.worker-b-connect:7100-7109,worker-b-connect-1.worker-b-connect:7100-7109,worker-b-connect-2.worker-b-connect:7100-7109"
    picsou.listen: "0.0.0.0:7100-7109"
    key.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    value.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    header.converter: "org.apache.kafka.connect.storage.StringConverter"
    producer.override.acks: "all"
    producer.override.max.in.flight.requests.per.connection: "1"
    producer.override.max.request.size: "16777216"
    producer.override.batch.size: "990000"
    producer.override.linger.ms: "5"
    producer.override.send.buffer.bytes: "-1"
    producer.override.request.timeout.ms: "10000"
    producer.override.socket.connection.setup.timeout.ms: "2000"
    consumer.override.fetch.min.bytes: "65536"
    consumer.override.request.timeout.ms: "10000"
    consumer.override.socket.connection.setup.timeout.ms: "2000"
    admin.override.request.timeout.ms: "10000"
    admin.override.socket.connection.setup.timeout.ms: "2000"
    topic.creation.default.partitions: "3"
    topic.creation.default.replication.factor: "-1"
    topic.creation.default.cleanup.policy: "delete"
    topic.creation.default.retention.ms: "604800000"
    topic.creation.default.max.message.bytes: "16777216"
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: managed-etcd-sink
  labels:
    strimzi.io/cluster: worker-b
spec:
  class: io.picsou.connect.sink.EtcdSinkConnector
  tasksMax: 3
  autoRestart:
    enabled: true
  config:
    topics: "b"
    rsm.id: "a"
    etcd.endpoints: "http://b0:2379,http://b1:2379,http://b2:2379"
    key.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    value.converter: "org.apache.kafka.connect.converters.ByteArrayConverter"
    header.converter: "org.apache.kafka.connect.storage.StringConverter"
    consumer.override.group.protocol: "classic"
    consumer.override.auto.offset.reset: "earliest"
    consumer.override.enable.auto.commit: "false"
    consumer.override.isolation.level: "read_committed"
    consumer.override.max.partition.fetch.bytes: "16777216"
    consumer.override.max.poll.records: "5000"
    consumer.override.receive.buffer.bytes: "-1"
    consumer.override.request.timeout.ms: "10000"
    consumer.override.socket.connection.setup.timeout.ms: "2000"
    consumer.override.allow.auto.create.topics: "false"
    consumer.override.partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"
    consumer.override.session.timeout.ms: "10000"
