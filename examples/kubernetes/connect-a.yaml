# The Connect workers of side a, for Strimzi 1.0 or later. `make images` builds the image.
#   kubectl create configmap picsou-metrics --from-file=examples/prometheus/jmx-exporter.yml
#   kubectl create secret generic picsou-link --from-file=secret=link.pem
#   kubectl apply -f connect-a.yaml -f connect-b.yaml
# link.pem is the secret of docs/guides/security.md, which connectors get as picsou.secret=${env:PICSOU_SECRET}.
# Then run `picsou connect start`, as docs/connect-clusters.md describes. If you annotate this resource with
# strimzi.io/use-connector-resources, follow docs/guides/declared-connectors.md.
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata:
  name: worker-a
spec:
  replicas: 3
  image: picsou-connect:2.0.0
  bootstrapServers: kafka-a-kafka-bootstrap:9092
  groupId: worker-a
  configStorageTopic: worker-a-config
  offsetStorageTopic: worker-a-offset
  statusStorageTopic: worker-a-status
  config:
    config.providers: env
    config.providers.env.class: org.apache.kafka.common.config.provider.EnvVarConfigProvider
    offset.flush.interval.ms: 5000
    scheduled.rebalance.max.delay.ms: 0
    metadata.max.age.ms: 5000
    request.timeout.ms: 10000
    config.storage.replication.factor: -1
    offset.storage.replication.factor: -1
    status.storage.replication.factor: -1
    # From Kafka 5.0 on, connectors may override only these client settings by default. Older defaults ignore the list.
    connector.client.config.override.allowlist: >-
      acks, allow.auto.create.topics, auto.offset.reset, batch.size, buffer.memory, compression.type,
      delivery.timeout.ms, enable.auto.commit, fetch.max.wait.ms, fetch.min.bytes, group.protocol,
      heartbeat.interval.ms, isolation.level, linger.ms, max.block.ms, max.in.flight.requests.per.connection,
      max.partition.fetch.bytes, max.poll.records, max.request.size, partition.assignment.strategy,
      receive.buffer.bytes, request.timeout.ms, retries, send.buffer.bytes, session.timeout.ms,
      socket.connection.setup.timeout.ms
  template:
    connectContainer:
      env:
        - name: PICSOU_SECRET
          valueFrom:
            secretKeyRef:
              name: picsou-link
              key: secret
  # By default, Strimzi gives 75% of the limit to the heap, which leaves too little native memory. See docs/guides/sizing.md.
  jvmOptions:
    "-Xmx": 1g
  resources:
    requests:
      memory: 2Gi
    limits:
      memory: 2Gi
  # The probe fails while a worker waits for an unresponsive broker. This allows five minutes for that.
  livenessProbe:
    initialDelaySeconds: 60
    timeoutSeconds: 5
    failureThreshold: 30
  metricsConfig:
    type: jmxPrometheusExporter
    valueFrom:
      configMapKeyRef:
        name: picsou-metrics
        key: jmx-exporter.yml
---
# Once a policy selects the workers, every port that they need must be listed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: worker-a-picsou
spec:
  podSelector:
    matchLabels:
      strimzi.io/name: worker-a-connect
  policyTypes: [Ingress]
  ingress:
    # Receivers, for the other side's senders and for each other.
    # If the other side is in another Kubernetes cluster, add an ipBlock with its addresses.
    - from:
        - podSelector:
            matchExpressions:
              - key: strimzi.io/name
                operator: In
                values: [worker-a-connect, worker-b-connect]
      ports:
        - port: 7100
          endPort: 7109
    # The REST API, for the workers' requests to their leader, and for pods that run `picsou connect` and `picsou status`.
    - from:
        - podSelector:
            matchLabels:
              strimzi.io/name: worker-a-connect
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: picsou-cli
      ports:
        - port: 8083
    # Metrics. Add `from` to admit only Prometheus.
    - ports:
        - port: 9404
