package io.picsou.cli.demo;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Cluster A's consensus, as far as the demo needs one: what is committed goes into the log of every
 * replica, the same everywhere. Not thread-safe.
 */
final class SendingCluster implements AutoCloseable {
  /** After so many bytes the logs are made durable. */
  private static final int FORCE_BYTES = 4 << 20;

  private static final int FORGED_EVERY = 10;

  private final Workload workload;
  private final List<FileLogAppender> logs = new ArrayList<>();

  /** The sequence that each length of A's log ends with, one for each run. */
  private final TreeMap<Long, Long> lengths = new TreeMap<>();

  private final long forgedFrom;
  private long forgedEntries;
  private long committed;
  private long bytes;
  private long forced;

  /**
   * @param forgedFrom behind this entry, a fourth replica forges some
   */
  SendingCluster(Workload workload, List<ReplicaFiles> replicas, long forgedFrom) {
    this.forgedFrom = forgedFrom;
    this.workload = workload;
    replicas.forEach(replica -> logs.add(FileLogAppender.open(replica.log())));
    lengths.put(0L, 0L);
  }

  /**
   * Commits the next run of entries; false if there is none.
   *
   * @param runBytes it ends with the entry that makes it so long, if not before
   */
  boolean commitNext(int runBytes) {
    Frame run = workload.next(runBytes);
    if (run == null) {
      force();
      return false;
    }
    for (int replica = 0; replica < logs.size(); replica++) {
      boolean lies = replica == DemoOptions.LIAR && run.first() > forgedFrom;
      logs.get(replica).append(lies ? forged(run) : run);
      logs.get(replica).flush();
    }
    committed = run.last();
    bytes += run.sizeBytes();
    lengths.put(bytes, committed);
    if (bytes - forced >= FORCE_BYTES) {
      force();
    }
    return true;
  }

  /** Every tenth entry gets another payload of the same size. */
  private Frame forged(Frame run) {
    List<Entry> entries = new ArrayList<>(run.entries());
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

  /** About how many entries a log of some length has: exact at the end of a run. */
  long entriesIn(long logBytes) {
    Map.Entry<Long, Long> below = lengths.floorEntry(logBytes);
    Map.Entry<Long, Long> above = lengths.higherEntry(logBytes);
    if (above == null) {
      return below.getValue();
    }
    double part = (double) (logBytes - below.getKey()) / (above.getKey() - below.getKey());
    return below.getValue() + (long) (part * (above.getValue() - below.getValue()));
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
