# AlertRulesIT runs these cases with promtool.
rule_files: [../../../../examples/prometheus/alerts.yml]
tests:
  - name: Another team's connector fails.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_connector_connector_class{job="j", connector="writer", connector_class="io.picsou.connect.sink.FileSinkConnector"}', values: 1x40}
      - {series: 'kafka_connect_connector_status{job="j", connector="writer"}', values: 1x40}
      - {series: 'kafka_connect_failed_tasks{job="j", connector="writer"}', values: 0x40}
      - {series: 'kafka_connect_running_tasks{job="j", connector="writer"}', values: 3x40}
      - {series: 'kafka_connect_connector_connector_class{job="j", connector="billing-etcd-sink", connector_class="com.example.Sink"}', values: 1x40}
      - {series: 'kafka_connect_connector_status{job="j", connector="billing-etcd-sink"}', values: 1x40}
      - {series: 'kafka_connect_failed_tasks{job="j", connector="billing-etcd-sink"}', values: 1x40}
      - {series: 'kafka_connect_running_tasks{job="j", connector="billing-etcd-sink"}', values: 0x40}
      - {series: 'kafka_connect_task_startup_failures_total{job="j"}', values: 0x30 1x10}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS)
        eval_time: 38m
        exp_samples: []

  - name: A connector of Picsou fails, with any name.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_connector_connector_class{job="j", connector="writer", connector_class="io.picsou.connect.sink.FileSinkConnector"}', values: 1x40}
      - {series: 'kafka_connect_connector_status{job="j", connector="writer"}', values: 1x40}
      - {series: 'kafka_connect_failed_tasks{job="j", connector="writer"}', values: 1x40}
      - {series: 'kafka_connect_running_tasks{job="j", connector="writer"}', values: 2x40}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS)
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PicsouConnectorFailed", connector="writer"}', value: 1}

  - name: The exporter's rules lack the class.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_connector_status{job="j", connector="writer"}', values: 1x40}
      - {series: 'kafka_connect_failed_tasks{job="j", connector="writer"}', values: 1x40}
      - {series: 'kafka_connect_running_tasks{job="j", connector="writer"}', values: 2x40}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS)
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PicsouConnectorFailed", connector="writer"}', value: 1}

  - name: One of three tasks does not start.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_connector_connector_class{job="j", connector="writer", connector_class="io.picsou.connect.sink.FileSinkConnector"}', values: 1x40}
      - {series: 'kafka_connect_connector_status{job="j", connector="writer"}', values: 1x40}
      - {series: 'kafka_connect_failed_tasks{job="j", connector="writer"}', values: 0x40}
      - {series: 'kafka_connect_running_tasks{job="j", connector="writer"}', values: 3x30 2x10}
      - {series: 'kafka_connect_task_startup_failures_total{job="j"}', values: 0x30 1x10}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS)
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PicsouTaskStartFailed"}', value: 1}

  - name: A connector is stopped.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_connector_connector_class{job="j", connector="a-to-b-etcd-sink", connector_class="io.picsou.connect.sink.EtcdSinkConnector"}', values: 1x40}
      - {series: 'kafka_connect_connector_status{job="j", connector="a-to-b-etcd-sink"}', values: 1x40}
      - {series: 'kafka_connect_failed_tasks{job="j", connector="a-to-b-etcd-sink"}', values: 0x40}
      - {series: 'kafka_connect_running_tasks{job="j", connector="a-to-b-etcd-sink"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS)
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PicsouConnectorNotRunning", connector="a-to-b-etcd-sink"}', value: 1}

  - name: The worker has Strimzi's rules.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_worker_connector_failed_task_count{job="j", connector="billing"}', values: 1x40}
      - {series: 'kafka_connect_worker_connector_failed_task_count{job="j", connector="a-to-b-etcd-sink"}', values: 1x40}
      - {series: 'kafka_connect_worker_connector_running_task_count{job="j", connector="a-to-b-etcd-sink"}', values: 2x40}
      - {series: 'kafka_connect_connector_status{job="j", connector="a-to-b-etcd-sink"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS)
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PicsouConnectorFailed", connector="a-to-b-etcd-sink"}', value: 1}

  - name: One pair is switched, and the sink of another one disappears.
    interval: 1m
    input_series:
      - {series: 'picsou_sink_copy_age_seconds{job="j", connector="a-to-b-etcd-sink"}', values: 2x10 stale}
      - {series: 'picsou_sink_copy_age_seconds{job="j", connector="b-to-a-etcd-sink"}', values: _x12 2x30}
      - {series: 'picsou_sink_copy_age_seconds{job="j", connector="a-to-c-etcd-sink"}', values: 2x10 stale}
    promql_expr_test:
      - expr: count by (alertname, connector) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="PicsouCopyAgeUnknown", connector="a-to-c-etcd-sink"}', value: 1}

  - name: Two receivers find that the log of one sender differs.
    interval: 1m
    input_series:
      - {series: 'picsou_receiver_peer_differing_entry{job="j", link="l", replica="0", peer="sender-1"}', values: 0x5 1000001x30}
      - {series: 'picsou_receiver_peer_differing_entry{job="j", link="l", replica="1", peer="sender-1"}', values: 0x5 1000257x30}
      - {series: 'picsou_receiver_peer_differing_entry{job="j", link="l", replica="1", peer="sender-2"}', values: 0x36}
    alert_rule_test:
      - alertname: PicsouReplicaDiffers
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: j, link: l, peer: sender-1}
            exp_annotations:
              summary: The log of sender-1 of link l differs from that of another replica near entry 1000001.
              runbook: docs/monitoring.md#picsoureplicadiffers

  - name: A quiet link is complete, although one log has an extra line, and a sender has read no record.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="1"}', values: 10x20}
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="2"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="sender", name="sender", log="orders", topic="a", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="sender", name="sender", log="orders", topic="a", partition="1"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 9x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []

  - name: A busy link keeps up.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="0"}', values: 50+600x20}
      - {series: 'picsou_position_entry{job="j", role="sender", name="sender", log="orders", topic="a", partition="0"}', values: 50+600x20}
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 50+600x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 50+600x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []

  - name: One copy of a quiet log lacks its last line.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="sender", name="sender", log="orders", topic="a", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="1"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="1"}', values: 8x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PicsouCopyBehind", topic="b"}', value: 1}

  - name: Retention has deleted lines before a sender has read any.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="sender", name="sender", log="orders", topic="a", partition="0"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 5x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 5x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PicsouCopyBehind", topic="b"}', value: 1}

  - name: The reader is stopped.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="0"}', values: 9x5 stale}
      - {series: 'picsou_position_entry{job="j", role="sender", name="sender", log="orders", topic="a", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 9x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PicsouCopyBehind", topic="a"}', value: 1}

  - name: The sender reads another topic, and this Prometheus sees only A's site.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="reader", name="reader", log="orders", topic="a", partition="0"}', values: 9x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PicsouCopyBehind", topic="a"}', value: 1}

  - name: This Prometheus sees only B's site, which is healthy.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 9x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []

  - name: A writer has more replicas than its topic has partitions.
    interval: 1m
    input_series:
      - {series: 'picsou_position_entry{job="j", role="receiver", name="receiver", log="orders", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_entry{job="j", role="writer", name="writer", log="", topic="b", partition="0"}', values: 9x20}
      - {series: 'picsou_position_replicas{job="j", role="writer", name="writer", topic="b", partition="0"}', values: 2x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PicsouCopyBehind", topic="b"}', value: 1}

  - name: A connector of any name is stopped, and another one fails under Strimzi's rules.
    interval: 1m
    input_series:
      - {series: 'kafka_connect_connector_connector_class{job="j", connector="orders", connector_class="io.picsou.connect.source.FileSourceConnector"}', values: 1x20}
      - {series: 'kafka_connect_connector_status{job="j", connector="orders"}', values: 1x20}
      - {series: 'picsou_position_replicas{job="j", name="invoices"}', values: 0x3 stale}
      - {series: 'kafka_connect_worker_connector_failed_task_count{job="j", connector="invoices"}', values: 0x3 1x17}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PicsouConnectorNotRunning", connector="orders"}', value: 1}
          - {labels: '{alertname="PicsouConnectorFailed", connector="invoices"}', value: 1}
