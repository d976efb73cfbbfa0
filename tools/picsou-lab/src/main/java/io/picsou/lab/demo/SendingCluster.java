package io.picsou.lab.demo;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stands in for the consensus of cluster A, by appending each committed entry to the log of every
 * replica. Not thread-safe.
 */
final class SendingCluster implements AutoCloseable {
  /** The logs are synced to disk after this many bytes. */
  private static final int FORCE_BYTES = 4 << 20;

  private static final int FORGED_EVERY = 10;

  private final DemoWorkload workload;
  private final List<FileLogAppender> logs = new ArrayList<>();

  /** Maps the size of A's log after each frame to its last sequence number. */
  private final TreeMap<Long, Long> lengths = new TreeMap<>();

  private final long forgedFrom;
  private long forgedEntries;
  private long committed;
  private long bytes;
  private long forced;

  /**
   * @param forgedFrom if there is a fourth replica, it forges some of the entries after this one
   */
  SendingCluster(DemoWorkload workload, List<ReplicaFiles> replicas, long forgedFrom) {
    this.forgedFrom = forgedFrom;
    this.workload = workload;
    replicas.forEach(replica -> logs.add(FileLogAppender.open(replica.log())));
    lengths.put(0L, 0L);
  }

  /**
   * Commits the next frame, or returns false if there is none.
   *
   * @param frameBytes the frame ends at the latest with the entry that reaches this size
   */
  boolean commitNext(int frameBytes) {
    Frame frame = workload.next(frameBytes);
    if (frame == null) {
      force();
      return false;
    }
    for (int replica = 0; replica < logs.size(); replica++) {
      boolean forges = replica == DemoOptions.BYZANTINE_REPLICA && frame.first() > forgedFrom;
      logs.get(replica).append(forges ? forged(frame) : frame);
      logs.get(replica).flush();
    }
    committed = frame.last();
    bytes += frame.sizeBytes();
    lengths.put(bytes, committed);
    if (bytes - forced >= FORCE_BYTES) {
      force();
    }
    return true;
  }

  /** Every tenth entry gets another payload of the same size. */
  private Frame forged(Frame frame) {
    List<Entry> entries = new ArrayList<>(frame.entries());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.sequence() % FORGED_EVERY == 1) {
        byte[] payload = new byte[entry.payload().length];
        Arrays.fill(payload, (byte) '!');
        entries.set(i, new Entry(entry.sequence(), entry.key(), payload, entry.headers()));
        forgedEntries++;
      }
    }
    return Frame.of(entries);
  }

  /** How many entries one replica has forged. */
  long forgedEntries() {
    return forgedEntries;
  }

  /** Makes everything committed durable. */
  void force() {
    logs.forEach(FileLogAppender::force);
    forced = bytes;
  }

  /**
   * Estimates the number of entries in a log of the given size. It is exact at frame boundaries.
   */
  long entriesIn(long logBytes) {
    Map.Entry<Long, Long> below = lengths.floorEntry(logBytes);
    Map.Entry<Long, Long> above = lengths.higherEntry(logBytes);
    if (above == null) {
      return below.getValue();
    }
    double fraction = (double) (logBytes - below.getKey()) / (above.getKey() - below.getKey());
    return below.getValue() + (long) (fraction * (above.getValue() - below.getValue()));
  }

  /** The sequence of the last entry committed. */
  long committed() {
    return committed;
  }

  @Override
  public void close() {
    logs.forEach(FileLogAppender::close);
  }
}
