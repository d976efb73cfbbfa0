package io.picsou.lab.bench.replica;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.lab.bench.workload.EtcdClient;
import io.picsou.rsm.EntryApplier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The {@link EntryLog} implementations that write to etcd, one for each {@link EtcdPlan.Duty}. */
final class EtcdEntryLog {
  private EtcdEntryLog() {}

  static EntryLog open(EtcdPlan plan) {
    return switch (plan.duty()) {
      case APPLY -> new Applying(applier(plan));
      case APPLY_SHARE -> new Share(applier(plan));
      case FOLLOW -> new Following(plan);
      case RECONCILE -> new ReconcilingLog(plan.endpoints().get(0));
    };
  }

  /** Opens an applier with the connector's default settings. */
  private static EntryApplier applier(EtcdPlan plan) {
    EtcdConfig config =
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, String.join(",", plan.endpoints())));
    try {
      return EtcdApplier.open(config, plan.log());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while waiting for etcd", e);
  }

  /** Applies the entries as an etcd sink connector does. */
  private record Applying(EntryApplier applier) implements EntryLog {
    @Override
    public void append(Frame run) {
      try {
        applier.apply(run);
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    @Override
    public long force(long last) {
      try {
        applier.flush();
        return applier.applied();
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    @Override
    public void close() {
      applier.close();
    }
  }

  /** Renumbers a log with gaps, which an applier would reject, and applies it. */
  private static final class Share implements EntryLog {
    private final Applying target;
    private long count;

    Share(EntryApplier applier) {
      this.target = new Applying(applier);
    }

    @Override
    public void append(Frame run) {
      List<Entry> dense = new ArrayList<>();
      for (Entry entry : run.entries()) {
        dense.add(Entry.of(++count, entry.payload()));
      }
      target.append(Frame.of(dense));
    }

    @Override
    public long force(long last) {
      target.force(count);
      return last;
    }

    @Override
    public void close() {
      target.close();
    }
  }

  /** Polls the checkpoint that another receiver's applier writes to the cluster. */
  private static final class Following implements EntryLog {
    private final EtcdClient member;
    private final ByteString checkpointKey;
    private long applied;

    /** Reads are rate-limited, because each linearizable read involves the cluster's leader. */
    private final Timer nextPoll = Timer.expired(Duration.ofMillis(10));

    Following(EtcdPlan plan) {
      member = new EtcdClient(plan.endpoints().get(0));
      checkpointKey = ByteString.copyFromUtf8(EtcdConfig.DEFAULT_APPLIED_PREFIX + plan.log());
    }

    @Override
    public void append(Frame run) {}

    @Override
    public long force(long last) {
      if (applied < last && nextPoll.isExpired()) {
        nextPoll.reset();
        applied =
            member
                .get(checkpointKey)
                .map(kv -> Long.parseLong(kv.getValue().toStringUtf8()))
                .orElse(0L);
      }
      return Math.min(last, applied);
    }

    @Override
    public void close() {
      member.close();
    }
  }
}
