package io.picsou.standby.failover;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.TooLargeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replaces the leases of an old primary by records of its successor's leases. A key loses its lease
 * in the transaction that records the new one. It writes as a sink does, so a fence stops it, and
 * it overwrites no foreign write. Not thread-safe.
 */
final class LeaseDetacher implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A key as the successor has it. The value is null if it has expired there. */
  record Key(ByteString name, ByteString value, KeyLease lease) {}

  private final LeaseClient sourceLeases;
  private final RoleStore targetStore;
  private final CheckpointedWriter writer;
  private final ByteString checkpoint;
  private final Set<ByteString> mayExpire = new HashSet<>();

  /** Takes the value that the target's checkpoint has, and keeps. */
  LeaseDetacher(Site source, Site target, RoleStore targetStore, ByteString checkpoint) {
    this.sourceLeases = new LeaseClient(source.config(), TIMEOUT);
    this.targetStore = targetStore;
    this.checkpoint = checkpoint;
    this.writer =
        new CheckpointedWriter(
            target.etcd(),
            target.config(),
            target.checkpointKey(),
            target.keys().scanned(),
            target.replicatedKeys(),
            TIMEOUT);
  }

  /**
   * Writes the keys.
   *
   * @return false if a client or another command has written to the target
   */
  boolean run(List<Key> keys) throws InterruptedException {
    if (!writer.readCheckpoint().getValue().equals(checkpoint)) {
      return false;
    }
    keys.forEach(key -> mayExpire.add(key.name()));
    // After an interruption, a promotion may create the recorded keys again. They must be the
    // newest ones, so that they still follow the others in the queue of a lock.
    List<Key> newestFirst =
        keys.stream().sorted(Comparator.comparingLong(key -> -key.lease().created())).toList();
    for (List<Key> batch : Lists.partition(newestFirst, KvClient.MAX_IN_FLIGHT)) {
      if (!write(changes(batch))) {
        return false;
      }
    }
    // This moves the search for foreign writes past the last key that has expired.
    return write(new ChangeSet());
  }

  /** Returns whether {@link #run} would have noticed every write of a client. */
  boolean hasSeenAllWrites() {
    return writer.hasFoundAllForeignWrites();
  }

  private ChangeSet changes(List<Key> batch) throws InterruptedException {
    ChangeSet changes = new ChangeSet();
    batch.forEach(key -> changes.set(key.name(), key.value(), key.lease()));
    List<Long> leases =
        changes.leases().keys().values().stream().map(KeyLease::id).distinct().toList();
    sourceLeases.grantedTtls(leases).forEach(changes::setTtl);
    return changes;
  }

  private boolean write(ChangeSet changes) throws InterruptedException {
    List<Compare> conditions = new ArrayList<>(targetStore.unchanged());
    if (changes.size() > 1
        && (changes.bytes() > writer.maxStepBytes()
            || changes.size() + conditions.size() > writer.maxBatchKeys())) {
      return writeInParts(changes);
    }
    if (hasForeignWrites()) {
      return false;
    }
    conditions.addAll(writer.noForeignWrite(changes));
    try {
      return writer.tryWrite(
              "detaching keys from their leases", checkpoint, changes, conditions, List.of())
          == CheckpointedWriter.Outcome.WRITTEN;
    } catch (TooLargeException e) {
      if (changes.size() <= 1 && !e.mayFitNow()) {
        throw e.fatal();
      }
      return changes.size() > 1 ? writeInParts(changes) : write(changes);
    }
  }

  private boolean writeInParts(ChangeSet changes) throws InterruptedException {
    for (ChangeSet part : changes.split(changes.bytes() / 2)) {
      if (!write(part)) {
        return false;
      }
    }
    return true;
  }

  private boolean hasForeignWrites() throws InterruptedException {
    for (Map.Entry<ByteString, Boolean> write : writer.findForeignWrites().entrySet()) {
      boolean isDeletion = write.getValue();
      if (!isDeletion || !mayExpire.contains(write.getKey())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    writer.close();
    sourceLeases.close();
  }
}
