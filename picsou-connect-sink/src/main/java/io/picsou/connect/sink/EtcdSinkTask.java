package io.picsou.connect.sink;

import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmSettings;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.apply.CheckpointPoller;
import io.picsou.etcd.replication.apply.EntryDecoder;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.apply.StandbyApplier;
import io.picsou.etcd.replication.drain.DrainResponder;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.readiness.PeriodicRequest;
import io.picsou.etcd.replication.readiness.StandbyHealth;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.GapRecord;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies revisions to etcd. */
public final class EtcdSinkTask extends ApplierSinkTask {
  /** The age of the copy, which is NaN if it is unknown. The component name is the metric name. */
  private record Age(double copyAgeSeconds) {}

  private static final Logger LOG = LoggerFactory.getLogger(EtcdSinkTask.class);

  private final int rank;

  /** Null unless the sink belongs to a pair, and reports on drains. */
  private volatile DrainResponder drain;

  private LinkId link = LinkId.UNKNOWN;
  private KvClient gapClient;

  /** Null until the name of the log is known. It outlives the applier, which may be reopened. */
  private volatile CopyAge age;

  private volatile Supplier<StandbyHealth> health = () -> StandbyHealth.UNKNOWN;

  /** Called by the worker. */
  public EtcdSinkTask() {
    this(0);
  }

  /**
   * Creates one of several tasks that apply the same log.
   *
   * @param rank the partition, which is also the standby order: a task with a higher rank waits
   *     longer before it takes over from a failed one
   */
  EtcdSinkTask(int rank) {
    super(EtcdSinkConnector.SETTINGS, 0, System::nanoTime);
    this.rank = rank;
  }

  @Override
  SinkTarget newTarget(AbstractConfig config) {
    return new EtcdTarget(config);
  }

  private static String tag(AbstractConfig config) {
    String tag = config.getString(RecordSettings.LINK_ID);
    return tag.isBlank() ? RecordSettings.text(config, TOPICS_CONFIG) : tag;
  }

  /**
   * All replicas write to the same cluster, and a standby prefers its complete copy to a paced
   * snapshot.
   */
  private final class EtcdTarget implements SinkTarget {
    private final AbstractConfig config;

    /**
     * Parsed only once, because the certificate files may be in the middle of a rotation when the
     * target is reopened.
     */
    private final EtcdConfig etcd;

    /** The request for which the current proof of the partition's end was begun. */
    private String drainRequest = "";

    private boolean isDrained;
    private StandbyApplier.Shared target;

    /** Null until the name of the log is known, and unless the sink belongs to a link. */
    private GapRecord gap;

    /** The mod revision of the checkpoint at which a gap was last recorded, or 0. */
    private long gapRecordedAt;

    EtcdTarget(AbstractConfig config) {
      this.config = config;
      etcd = startingAtMember(config, rank);
      gapClient = new KvClient(etcd, TARGET_TIMEOUT);
      watchCopy(config.getString(RsmSettings.ID));
    }

    private void watchCopy(String rsm) {
      if (age == null && !rsm.isEmpty()) {
        age = new CopyAge(etcd, new SinkKeys(etcd.appliedPrefix(), rsm).checkpoint());
        if (config.getBoolean(DrainResponder.SETTING) && LinkId.ofTag(tag(config)).isKnown()) {
          drain = new DrainResponder(etcd, rsm, tag(config), rank);
        }
      }
    }

    @Override
    public EntryApplier open(String rsm) {
      watchCopy(rsm);
      link = LinkId.ofTag(tag(config));
      if (rsm.isEmpty()) {
        target = new CheckpointPoller(etcd, TARGET_TIMEOUT);
      } else {
        target = EtcdApplier.prepare(etcd, rsm, link, TARGET_TIMEOUT);
        gap =
            link.isKnown()
                ? new GapRecord(gapClient, new SinkKeys(etcd.appliedPrefix(), rsm))
                : null;
      }
      gapRecordedAt = 0;
      health = target::health;
      return StandbyApplier.of(target, rank);
    }

    /** While a command asks for a drain, looks for the end of the partition and reports it. */
    @Override
    public void afterBatch() throws InterruptedException {
      if (drain == null) {
        return;
      }
      String request = drain.request();
      if (!request.equals(drainRequest)) {
        drainRequest = request;
        isDrained = false;
        consumer.forgetEnd();
        drain.alert();
      }
      if (drain.isAlert()) {
        context.timeout(PeriodicRequest.FAST_PERIOD.toMillis());
      }
      if (request.isEmpty() || isDrained || hasPassedRecords()) {
        return;
      }
      flushTarget();
      DrainReport.State found = consumer.findEnd();
      isDrained = found == DrainReport.State.END;
      if (found != DrainReport.State.READING) {
        // Entries after a hole count too, so that a promotion does not leave them unnoticed.
        drain.report(request, new DrainReport(found, isDrained ? consumer.highest() : 0));
      }
    }

    @Override
    public boolean isShared() {
      return true;
    }

    @Override
    public void refresh() throws InterruptedException {
      target.refresh();
    }

    /**
     * Any target but a standby may have clients, which need new writes more than a complete copy.
     */
    @Override
    public boolean showsReadySnapshot(Frame entries) {
      return !link.isKnown() || entries.entries().stream().anyMatch(EntryDecoder::rulesOutPauses);
    }

    @Override
    public boolean hasCompleteCopy() throws InterruptedException {
      return target.applied() > 0 && !target.isIncomplete();
    }

    /** Writes the {@link GapRecord} once for each checkpoint. A failure never stops the sink. */
    @Override
    public void onLastingGap() throws InterruptedException {
      long writtenAt = target.progress();
      if (gap == null || writtenAt == gapRecordedAt) {
        return;
      }
      try {
        gap.write(writtenAt);
        gapRecordedAt = writtenAt;
      } catch (RsmException e) {
        gapRecordedAt = e.retriable() ? gapRecordedAt : writtenAt;
        LOG.debug("{}", e.getMessage());
      }
    }
  }

  @Override
  boolean belongsToPair() {
    return link.isManaged();
  }

  /** Each replica prefers another member, so that a silent one does not block all of them. */
  static EtcdConfig startingAtMember(AbstractConfig config, int rank) {
    List<String> endpoints = new ArrayList<>(config.getList(EtcdConfig.ENDPOINTS));
    Collections.rotate(endpoints, -rank);
    Map<String, String> settings = new HashMap<>();
    config.originals().forEach((key, value) -> settings.put(key, Objects.toString(value, null)));
    settings.put(EtcdConfig.ENDPOINTS, String.join(",", endpoints));
    return new EtcdConfig(EtcdSinkConnector.SETTINGS.parse(settings));
  }

  @Override
  List<Supplier<? extends Record>> metrics() {
    return List.of(() -> health.get(), () -> new Age(age == null ? Double.NaN : age.seconds()));
  }

  @Override
  public void stop() {
    super.stop();
    if (gapClient != null) {
      gapClient.close();
    }
    if (age != null) {
      age.close();
    }
    if (drain != null) {
      drain.close();
    }
  }
}
