# Alerts for Prometheus, on the metrics of jmx-exporter.yml and of `picsou mirror --listen`.
# docs/monitoring.md says what to do about each.
groups:
  - name: picsou
    rules:
      # The alerts read Connect's metrics under the names of jmx-exporter.yml, of Strimzi's rules, or the exporter's defaults.
      # A connector is Picsou's if its class says so. Where the rules lack the class, its name or its own metrics do.
      - record: picsou:connectors
        expr: >-
          max by (job, connector) (
            max_over_time(kafka_connect_connector_connector_class{connector_class=~"io.picsou.*"}[1h])
            or label_replace(max_over_time(picsou_position_replicas[1d]), "connector", "$1", "name", "(.+)")
            or kafka_connect_connector_status{connector=~".*(etcd|picsou)-(source|sink)"}
            or kafka_connect_worker_connector_failed_task_count{connector=~".*(etcd|picsou)-(source|sink)"}
            or kafka_connect_connect_worker_metrics_connector_failed_task_count{connector=~".*(etcd|picsou)-(source|sink)"})
      - record: picsou:other_connectors
        expr: max by (job, connector) (max_over_time(kafka_connect_connector_connector_class{connector_class!~"io.picsou.*"}[1h]))
      - record: picsou:running_tasks
        expr: >-
          sum by (job, connector) (kafka_connect_running_tasks
            or ((kafka_connect_worker_connector_running_task_count or kafka_connect_connect_worker_metrics_connector_running_task_count)
              and on (job, connector) picsou:connectors))

      # The median, because one replica's log may have an extra entry.
      - record: picsou:topic_entry
        expr: quantile by (job, role, log, topic) (0.5, picsou_position_entry{role=~"reader|receiver"})

      # The cases are: a sink is behind its topic's source; the receivers are behind the readers; a topic has no sink; a topic
      # has no source; and a writer lacks replicas. Only the second needs the metrics of both sites.
      - alert: PicsouCopyBehind
        expr: >-
          min by (job, topic) (picsou_position_entry{role=~"sender|writer"} >= 0) < max by (job, topic) (picsou:topic_entry offset 30s)
          or min by (job, topic) (picsou_position_entry{role="receiver"}
            < on (job, log) group_left min by (job, log) (picsou:topic_entry{role="reader"} offset 30s))
          or (max by (job, topic) (picsou:topic_entry) > 0 unless on (job, topic) picsou_position_entry{role=~"sender|writer"})
          or (count by (job, topic) (picsou_position_entry{role=~"sender|writer"}) unless on (job, topic) picsou:topic_entry)
          or (count by (job, topic) (picsou_position_replicas > 0) < max by (job, topic) (picsou_position_replicas))
        for: 5m
        annotations:
          summary: "A copy is behind its log, or a connector is missing, at topic {{ $labels.topic }}. Run picsou status."
          runbook: "docs/monitoring.md#picsoucopybehind"

      # An unknown age is NaN, for which every comparison is false.
      - alert: PicsouCopyOld
        expr: max by (job, connector) (picsou_sink_copy_age_seconds >= 0) > 60
        for: 1m
        annotations:
          summary: "The copy of {{ $labels.connector }} is {{ $value | humanizeDuration }} old. A failover now could lose the later writes."
          runbook: "docs/monitoring.md#picsoucopyold"

      # Also for an hour after the metric has disappeared. A worker that loses its Kafka cluster stops all tasks.
      # A failover replaces the sink with that of the opposite direction, whose age then counts.
      - alert: PicsouCopyAgeUnknown
        expr: >-
          count by (job, connector) (count_over_time(picsou_sink_copy_age_seconds[1h]))
          unless count by (job, connector) (picsou_sink_copy_age_seconds >= 0)
          unless label_replace(count by (job, connector) (picsou_sink_copy_age_seconds >= 0),
            "connector", "$2-to-$1-etcd-sink", "connector", "(.+)-to-(.+)-etcd-sink")
        for: 5m
        annotations:
          summary: "The age of the copy of {{ $labels.connector }} is unknown, because the sink does not run or has no usable heartbeat."
          runbook: "docs/monitoring.md#picsoucopyageunknown"

      - alert: PicsouConnectorFailed
        expr: >-
          (kafka_connect_failed_tasks
            or ((kafka_connect_worker_connector_failed_task_count or kafka_connect_connect_worker_metrics_connector_failed_task_count)
              and on (job, connector) picsou:connectors)) > 0
          unless on (job, connector) picsou:other_connectors
        for: 1m
        annotations:
          summary: "Connector {{ $labels.connector }} has failed. Its status says why."
          runbook: "docs/monitoring.md#picsouconnectorfailed"

      # Connect does not count a task as failed if it fails while the worker builds its clients or converters.
      # The counter covers all connectors, so it matters only while one of Picsou's is new or lacks a task.
      - alert: PicsouTaskStartFailed
        expr: >-
          increase(kafka_connect_task_startup_failures_total[15m]) > 0
          and on (job) (
            (kafka_connect_connector_status or picsou:running_tasks offset 20m)
            unless on (job, connector) picsou:other_connectors
            unless on (job, connector) (picsou:running_tasks >= (picsou:running_tasks offset 20m > 0)))
        annotations:
          summary: "A task has failed to start on {{ $labels.instance }}. Run picsou status."
          runbook: "docs/monitoring.md#picsoutaskstartfailed"

      # Also for a connector that is stopped or paused.
      - alert: PicsouConnectorNotRunning
        expr: >-
          max by (connector) ((kafka_connect_connector_status and on (job, connector) picsou:connectors)
            unless on (job, connector) picsou:other_connectors)
          unless sum by (connector) (picsou:running_tasks) > 0
        for: 5m
        annotations:
          summary: "Connector {{ $labels.connector }} has no running task."
          runbook: "docs/monitoring.md#picsouconnectornotrunning"

      - alert: PicsouTaskStalled
        expr: picsou_stall_seconds > 60
        for: 1m
        annotations:
          summary: "{{ $labels.connector }} makes no progress in partition {{ $labels.partition }}. The worker's log has the reason."
          runbook: "docs/monitoring.md#picsoutaskstalled"

      - alert: PicsouInstanceDown
        expr: up{job=~"kafka-connect|picsou-mirror"} == 0
        for: 5m
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          runbook: "docs/monitoring.md#picsouinstancedown"

      - alert: PicsouSinkLags
        expr: picsou_sink_lag_seconds > 60
        for: 5m
        annotations:
          summary: "Sink {{ $labels.connector }} is {{ $value | humanizeDuration }} behind its topic."
          runbook: "docs/monitoring.md#picsousinklags"

      - alert: PicsouReceiverLags
        expr: picsou_receiver_lag_seconds > 60
        for: 5m
        annotations:
          summary: "Receiver {{ $labels.replica }} of link {{ $labels.link }} is {{ $value | humanizeDuration }} behind."
          runbook: "docs/monitoring.md#picsoureceiverlags"

      - alert: PicsouSourceSilent
        expr: picsou_source_seconds_since_success > 60
        for: 5m
        annotations:
          summary: "Source {{ $labels.connector }} gets no response from its log."
          runbook: "docs/monitoring.md#picsousourcesilent"

      - alert: PicsouReplicaDiffers
        expr: min by (job, link, peer) (picsou_receiver_peer_differing_entry > 0)
        for: 1m
        annotations:
          summary: "The log of {{ $labels.peer }} of link {{ $labels.link }} differs from that of another replica near entry {{ $value | printf \"%.0f\" }}."
          runbook: "docs/monitoring.md#picsoureplicadiffers"

      - alert: PicsouPeerAway
        expr: picsou_sender_peer_connected == 0
        for: 10m
        annotations:
          summary: "Sender {{ $labels.replica }} of link {{ $labels.link }} cannot reach {{ $labels.peer }}."
          runbook: "docs/monitoring.md#picsoupeeraway"

  # Give the instances of each mirror a job of their own.
  - name: picsou-mirror
    rules:
      - alert: PicsouMirrorCopyOld
        expr: min by (job) (picsou_mirror_copy_age_seconds >= 0) > 60
        for: 1m
        annotations:
          summary: "The copy of {{ $labels.job }} is {{ $value | humanizeDuration }} old. A failover now could lose the later writes."
          runbook: "docs/monitoring.md#picsoumirrorcopyold"

      - alert: PicsouMirrorLags
        expr: picsou_mirror_lag_seconds > 60
        for: 5m
        annotations:
          summary: "Mirror {{ $labels.instance }} is {{ $value | humanizeDuration }} behind its source."
          runbook: "docs/monitoring.md#picsoumirrorlags"

      - alert: PicsouMirrorClusterUnreachable
        expr: picsou_mirror_cluster_unanswered == 1
        for: 5m
        annotations:
          summary: "Mirror {{ $labels.instance }} cannot reach an etcd cluster. Its /readyz says which."
          runbook: "docs/monitoring.md#picsoumirrorclusterunreachable"

      - alert: PicsouMirrorInactive
        expr: sum by (job) (picsou_mirror_phase{phase=~"copying|following"}) == 0
        for: 5m
        annotations:
          summary: "No instance of {{ $labels.job }} is active."
          runbook: "docs/monitoring.md#picsoumirrorinactive"
