# Rules for Prometheus' JMX exporter in a Connect worker:
#   KAFKA_OPTS=-javaagent:jmx_prometheus_javaagent.jar=9404:jmx-exporter.yml
# docs/configuration.md says what the metrics mean: LagEntries of a sink is picsou_sink_lag_entries.
# If the worker already has an exporter, insert only the rules for io.picsou before its own.
# The first rule that matches wins, so the others would rename the metrics of every connector in the cluster.
# A worker has thousands of metrics, so each rule that ignores the value caches its matches.
rules:
  # `make docs` generates the rules for Picsou's metrics.
  - pattern: 'io.picsou<type=(source|sink|stall), connector="(.*)", partition=(\d+)><>(last_entry|lag_entries|lag_seconds|lag_bytes|entry_at_end|last_revision|seconds_since_success|copy_age_seconds|revision_gap|target_database_bytes|source_database_bytes|seconds): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: GAUGE
    labels:
      connector: $2
      partition: $3
  - pattern: 'io.picsou<type=(source|sink|stall), connector="(.*)", partition=(\d+)><>(ends_reached): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: COUNTER
    labels:
      connector: $2
      partition: $3
  - pattern: 'io.picsou<type=(sender|receiver), link="(.*)", replica=(\d+)><>(last_entry|lag_entries|lag_bytes|lag_seconds|entries_in_flight|peers_connected|peers_away|stripe_version|senders_avoided|receivers_prioritized|senders_held|compression_ratio|encrypted): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: GAUGE
    labels:
      link: $2
      replica: $3
  - pattern: 'io.picsou<type=(sender|receiver), link="(.*)", replica=(\d+)><>(reconnects|entries_sent|bytes_sent|entries_resent|entries_from_history|acks_received|probes_sent|throttled_seconds|entries_received|entries_from_peers|duplicates|entries_dropped|entries_forwarded|fetches|acks_sent|batches_sent|batches_received|bytes_received|bytes_from_peers|bytes_before_compression|bytes_after_compression|dropped|corrupt|evidence|connections|refusals): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: COUNTER
    labels:
      link: $2
      replica: $3
  - pattern: 'io.picsou<type=(sender|receiver)-peer, link="(.*)", replica=(\d+), peer=([\w-]+)><>(connected|queued_bytes|differing_entry|window_bytes|bytes_in_flight|avoided): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_peer_$5
    type: GAUGE
    labels:
      link: $2
      replica: $3
      peer: $4
  - pattern: 'io.picsou<type=(sender|receiver)-peer, link="(.*)", replica=(\d+), peer=([\w-]+)><>(round_trip)_micros: .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_peer_$5_seconds
    type: GAUGE
    valueFactor: 0.000001
    labels:
      link: $2
      replica: $3
      peer: $4
  - pattern: 'io.picsou<type=(position), role="(\w+)", name="(.*)", log="(.*)", topic="(.*)", partition=(\d+)><>(entry|replicas|revision): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$7
    type: GAUGE
    labels:
      role: $2
      name: $3
      log: $4
      topic: $5
      partition: $6
  # End of the generated rules.

  # Metrics that your own code adds to a task.
  - pattern: 'io.picsou<type=(source|sink), connector="(.*)", partition=(\d+)><>(\w+): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: GAUGE
    labels:
      connector: $2
      partition: $3

  # Leave out the remaining rules if the worker already has an exporter.
  - pattern: 'kafka.connect<type=connect-worker-metrics, connector="?(.+?)"?><>connector-failed-task-count: .*'
    cache: true
    name: kafka_connect_failed_tasks
    type: GAUGE
    labels:
      connector: $1
  - pattern: 'kafka.connect<type=connect-worker-metrics, connector="?(.+?)"?><>connector-running-task-count: .*'
    cache: true
    name: kafka_connect_running_tasks
    type: GAUGE
    labels:
      connector: $1
  - pattern: 'kafka.connect<type=connect-worker-metrics><>task-startup-failure-total: .*'
    cache: true
    name: kafka_connect_task_startup_failures
    type: COUNTER
  - pattern: 'kafka.connect<type=connector-metrics, connector="?(.+?)"?><>status: (\w+)'
    name: kafka_connect_connector_status
    type: GAUGE
    value: 1
    labels:
      connector: $1
      status: $2
  - pattern: 'kafka.connect<type=connector-metrics, connector="?(.+?)"?><>connector-class: (\S+)'
    name: kafka_connect_connector_connector_class
    type: GAUGE
    value: 1
    labels:
      connector: $1
      connector_class: $2

  # All other metrics of Connect and its clients keep the exporter's default names.
  - pattern: '.*'
    cache: true
