package io.picsou.standby.failover;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.apply.PendingEntries;
import io.picsou.etcd.replication.apply.RevisionApplier;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import java.time.Duration;
import java.util.List;

/** The write path of a sink task, which a test advances by one transaction at a time. */
final class SteppingSink implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final KvClient requests;
  private final CheckpointedWriter writer;
  private final RevisionApplier applier;
  private final PendingEntries pending = new PendingEntries();
  private long applied;
  private long accepted;
  private boolean losesResponse;

  /** Sends a transaction twice if its first response is lost. */
  private final class LossyPath implements EtcdCaller {
    private boolean repeated;

    @Override
    public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
      repeated = losesResponse;
      if (repeated) {
        requests.call(what, request);
      }
      return requests.call(what, request);
    }

    @Override
    public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
      return requests.range(what, request);
    }

    @Override
    public boolean repeated() {
      return repeated || requests.repeated();
    }
  }

  SteppingSink(EtcdConfig config, SinkKeys keys) throws InterruptedException {
    requests = new KvClient(config, TIMEOUT);
    EtcdCaller path = new LossyPath();
    KeyIntervals scope = KeyIntervals.ALL.without(ReservedKeys.of(keys.prefix()).prefixes());
    writer =
        new CheckpointedWriter(path, config, keys.checkpoint(), keys.scanned(), scope, TIMEOUT);
    SinkCheckpoint checkpoint = new SinkCheckpoint(keys.checkpoint());
    ForeignKeyGuard guard =
        new ForeignKeyGuard(config, path, writer, checkpoint, keys.log(), scope);
    applier = new RevisionApplier(path, writer, guard, keys);
    applied = SinkCheckpoint.sequence(writer.readCheckpoint());
  }

  /** Accepts entries of the log if none is pending, and tries one transaction. */
  void step(List<ChangeSet> log, int batch, boolean loseResponse) throws InterruptedException {
    if (accepted <= applied) {
      accepted = Math.min(log.size(), applied + batch);
      for (long sequence = applied + 1; sequence <= accepted; sequence++) {
        pending.add(sequence, log.get((int) sequence - 1));
      }
    }
    if (accepted > applied) {
      losesResponse = loseResponse;
      applier.writeNext(pending, accepted);
      applied = SinkCheckpoint.sequence(writer.checkpoint());
      pending.dropUpTo(applied);
    }
  }

  @Override
  public void close() {
    writer.close();
    requests.close();
  }
}
