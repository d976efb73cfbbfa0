package io.picsou.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.standby.mirror.MirrorProgress;
import io.picsou.standby.mirror.MirrorProgress.Phase;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.Locale;

/** The metrics of a mirror, in Prometheus' text format. */
final class MirrorMetrics {
  static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  private static final double MILLIS = 1_000;

  private final MetricSnapshots.Builder metrics = MetricSnapshots.builder();

  private MirrorMetrics(MirrorProgress current) {
    gauge(
        "process_start_time_seconds",
        "Start time of the process, in seconds since the Unix epoch.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS);
    phase(current.phase());
    gauge(
        "picsou_mirror_cluster_unanswered",
        "1 while the source or the target cluster is unreachable, else 0.",
        current.outage() == null ? 0 : 1);
    counter("picsou_mirror_keys_written", "Keys put or deleted in the target.", current.written());
    gauge(
        "picsou_mirror_copy_age_seconds",
        "The target has all writes of the source that are older than this; NaN if unknown.",
        current.copyAgeSeconds());
    // A standby instance does not know the progress of the active one.
    if (current.phase() == Phase.COPYING || current.phase() == Phase.FOLLOWING) {
      progress(current);
    }
  }

  static String text(MirrorProgress current) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(text, new MirrorMetrics(current).metrics.build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString(UTF_8);
  }

  private void progress(MirrorProgress current) {
    gauge(
        "picsou_mirror_keys_compared",
        "Source keys that the current copy has compared.",
        (double) current.compared());
    gauge(
        "picsou_mirror_revision",
        "The last source revision applied to the target.",
        (double) current.revision());
    gauge(
        "picsou_mirror_lag_revisions",
        "Source revisions not yet applied to the target.",
        (double) current.lagRevisions());
    gauge(
        "picsou_mirror_lag_seconds",
        "Age of the oldest source revision not yet applied to the target.",
        current.lagSeconds());
    readiness(current);
  }

  private void readiness(MirrorProgress current) {
    gauge(
        "picsou_mirror_revision_gap",
        "Revisions by which the source is ahead of the target's own revision.",
        (double) current.revisionGap());
    gauge(
        "picsou_mirror_target_database_bytes",
        "Bytes in use in the target's database; 0 if unknown.",
        (double) current.targetDatabaseBytes());
    gauge(
        "picsou_mirror_source_database_bytes",
        "Size of the source's database, at least 16 MiB; 0 if unknown.",
        (double) current.sourceDatabaseBytes());
  }

  private void phase(Phase current) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("picsou_mirror_phase")
            .help("1 for the current phase, else 0.");
    for (Phase each : Phase.values()) {
      Labels phase = Labels.of("phase", each.name().toLowerCase(Locale.ROOT));
      gauge.dataPoint(
          GaugeDataPointSnapshot.builder().labels(phase).value(each == current ? 1 : 0).build());
    }
    metrics.metricSnapshot(gauge.build());
  }

  private void gauge(String name, String help, double value) {
    GaugeDataPointSnapshot point = GaugeDataPointSnapshot.builder().value(value).build();
    metrics.metricSnapshot(GaugeSnapshot.builder().name(name).help(help).dataPoint(point).build());
  }

  /** The client appends {@code _total} to the name. */
  private void counter(String name, String help, long value) {
    CounterDataPointSnapshot point =
        CounterDataPointSnapshot.builder().value((double) value).build();
    metrics.metricSnapshot(
        CounterSnapshot.builder().name(name).help(help).dataPoint(point).build());
  }
}
