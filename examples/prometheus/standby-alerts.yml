# Prometheus alerts for an etcd standby that could not take over. docs/leases.md explains them.
# They cover `picsou mirror --listen` and the EtcdSink connector.
groups:
  - name: picsou-standby
    rules:
      - alert: PicsouRevisionGapTooLarge
        expr: picsou_mirror_revision_gap > 250000 or picsou_sink_revision_gap > 250000
        for: 10m
        annotations:
          summary: "The standby's revision is {{ $value | humanize }} below the source's, which promotion cannot close."
          runbook: "docs/monitoring.md#picsourevisiongaptoolarge"
          description: "Bump the standby, as docs/install.md#bump-a-standby describes. The log names the number of revisions."

      - alert: PicsouStandbyOutgrowsSource
        expr: >-
          picsou_mirror_target_database_bytes > 1.25 * (picsou_mirror_source_database_bytes > 0) + 8 * 2^20
          or picsou_sink_target_database_bytes > 1.25 * (picsou_sink_source_database_bytes > 0) + 8 * 2^20
        for: 15m
        annotations:
          summary: "The standby's database uses {{ $value | humanize1024 }}B, more than the source's."
          runbook: "docs/monitoring.md#picsoustandbyoutgrowssource"
          description: "Compactions are not replicated. Start the standby's members with --auto-compaction-retention=5m."
