# Rules for Prometheus' JMX exporter in a Connect worker:
#   KAFKA_OPTS=-javaagent:jmx_prometheus_javaagent.jar=9404:jmx-exporter.yml
# docs/configuration.md says what the metrics mean: LagEntries of a sink is picsou_sink_lag_entries.
# If the worker already has an exporter, insert all rules but the last before its own.
# A worker has thousands of metrics, so each rule that ignores the value caches its matches.
rules:
  - pattern: 'io.picsou<type=(source|sink), connector="(.*)", partition=(\d+)><>(\w+): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: GAUGE
    labels:
      connector: $2
      partition: $3

  - pattern: 'io.picsou<type=stall, connector="(.*)", partition=(\d+)><>[Ss]econds: .*'
    cache: true
    name: picsou_stall_seconds
    type: GAUGE
    labels:
      connector: $1
      partition: $2

  # Gauges first, then counters.
  - pattern: 'io.picsou<type=(sender|receiver), link="(.*)", replica=(\d+)><>(lag_\w+|last_entry|entries_in_flight|compression_ratio|encrypted|stripe_version|senders_avoided|peers_\w+): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: GAUGE
    labels:
      link: $2
      replica: $3
  - pattern: 'io.picsou<type=(sender|receiver), link="(.*)", replica=(\d+)><>(\w+): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_$4
    type: COUNTER
    labels:
      link: $2
      replica: $3

  - pattern: 'io.picsou<type=(sender|receiver)-peer, link="(.*)", replica=(\d+), peer=([\w-]+)><>(connected|queued_bytes|window_bytes|bytes_in_flight|avoided): .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_$1_peer_$5
    type: GAUGE
    labels:
      link: $2
      replica: $3
      peer: $4
  - pattern: 'io.picsou<type=sender-peer, link="(.*)", replica=(\d+), peer=([\w-]+)><>round_trip_micros: .*'
    cache: true
    attrNameSnakeCase: true
    name: picsou_sender_peer_round_trip_seconds
    type: GAUGE
    valueFactor: 0.000001
    labels:
      link: $1
      replica: $2
      peer: $3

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

  # All other metrics of Connect and its clients keep the exporter's default names.
  - pattern: '.*'
    cache: true
