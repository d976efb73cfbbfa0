package io.picsou.etcd.replication;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Replicates the log of one cluster to another in a background thread, without a topic. It keeps
 * its offset when it is stopped.
 */
public final class LogCopy implements AutoCloseable {
  static final String LOG = "a";

  /**
   * The entries that were read, by sequence number. Replicas may share this map to verify that they
   * read the same entries.
   */
  final Map<Long, Entry> entries;

  private final String log;
  private final EtcdConfig source;
  private final EtcdConfig target;
  private volatile EtcdOffset offset = EtcdOffset.START;
  private volatile Throwable failure;
  private volatile boolean stopped = true;
  private volatile String outage;
  private String connector = "";
  private long maxRecordBytes = Long.MAX_VALUE;
  private Thread thread;
  private int replica;
  private int replicas = 1;

  /** Creates the replication. If {@code to} is null, it only reads. */
  public LogCopy(EtcdCluster from, int member, EtcdCluster to, String... more) {
    this(LOG, from, member, to, more);
  }

  public LogCopy(String log, EtcdCluster from, int member, EtcdCluster to, String... more) {
    this.log = log;
    this.source = config(from.endpoint(member), more);
    this.target = to == null ? null : config(to.endpoints(), more);
    this.entries = new TreeMap<>();
  }

  private static EtcdConfig config(String endpoints, String... more) {
    Map<String, String> settings = new HashMap<>();
    settings.put(EtcdConfig.ENDPOINTS, endpoints);
    settings.put(EtcdConfig.STALL_TIMEOUT, "1000");
    settings.put(EtcdConfig.ON_COMPACTION, SettingValues.SNAPSHOT);
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return EtcdConfig.of(settings);
  }

  /** Returns a new instance with other settings that resumes from this one's offset. */
  LogCopy with(EtcdCluster from, int member, EtcdCluster to, String... more) {
    LogCopy next = new LogCopy(log, from, member, to, more);
    next.offset = offset;
    next.connector = connector;
    next.entries.putAll(entries);
    return next;
  }

  /** Names the connector that runs the reader. */
  LogCopy of(String name) {
    connector = name;
    return this;
  }

  LogCopy asReplica(int number, int count) {
    replica = number;
    replicas = count;
    return this;
  }

  /** Limits the entries as Kafka limits its records. */
  LogCopy withRecordsOf(long bytes) {
    maxRecordBytes = bytes;
    return this;
  }

  public LogCopy start() {
    stopped = false;
    failure = null;
    thread = new Thread(this::run, "log-copy");
    thread.start();
    return this;
  }

  /** Entries that were read but not applied are delivered again, as they would be from a topic. */
  private void run() {
    NavigableMap<Long, EtcdOffset> places = new TreeMap<>(Map.of(offset.sequence(), offset));
    EtcdApplier applier = null;
    try (EtcdLogReader reader =
        EtcdLogReader.open(
            source,
            new EtcdReaderOptions(log, connector, replica, replicas, maxRecordBytes),
            offset)) {
      applier = target == null ? null : EtcdApplier.open(target, log);
      if (source.heartbeatInterval().isPresent()) {
        reader.startHeartbeats(true);
      }
      carry(reader, applier, places);
    } catch (InterruptedException | RuntimeException | Error e) {
      failure = e;
    }
    if (applier != null) {
      Map.Entry<Long, EtcdOffset> applied = places.floorEntry(applier.applied());
      offset = applied == null ? offset : applied.getValue();
      applier.close();
    }
  }

  private void carry(
      EtcdLogReader reader, EtcdApplier applier, NavigableMap<Long, EtcdOffset> places)
      throws InterruptedException {
    while (!stopped) {
      Frame run = reader.read(1 << 20, Duration.ofMillis(100));
      if (run != null) {
        take(run, applier);
      }
      if (applier != null) {
        repeat(applier::keepUp);
      }
      if (run != null) {
        offset = reader.offset(run.last());
        places.put(offset.sequence(), offset);
      }
      outage = reader.outage();
    }
    if (applier != null) {
      repeat(applier::flush);
    }
  }

  private void take(Frame run, EtcdApplier applier) throws InterruptedException {
    synchronized (entries) {
      run.entries().forEach(each -> entries.put(each.sequence(), each));
    }
    if (applier != null) {
      repeat(() -> applier.apply(run));
    }
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  private void repeat(Step step) throws InterruptedException {
    while (true) {
      try {
        step.run();
        return;
      } catch (RsmException e) {
        if (!e.retriable() || stopped) {
          throw e;
        }
      }
    }
  }

  /** Returns why it has failed, or null. */
  public Throwable failure() {
    return failure;
  }

  /** How many snapshots have begun. */
  long starts() {
    synchronized (entries) {
      return entries.values().stream().filter(Entry::isStart).count();
    }
  }

  EtcdOffset offset() {
    return offset;
  }

  /** Returns the reader's outage, or null. */
  String outage() {
    return outage;
  }

  /** Stops. {@link #start} resumes from there. */
  @Override
  public void close() {
    stopped = true;
    try {
      if (thread != null) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
