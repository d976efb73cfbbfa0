package io.picsou.rsm.etcd;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.config.EtcdConfigDefinition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Carries the log of one cluster to another in a thread of its own, without a topic between. It
 * keeps its place when it is stopped.
 */
public final class LogCopy implements AutoCloseable {
  static final String LOG = "a";

  /** What was read, by sequence; replicas may share it to see that they read the same. */
  final Map<Long, Entry> entries;

  private final String log;
  private final EtcdConfig source;
  private final EtcdConfig target;
  private volatile EtcdPlace place = EtcdPlace.START;
  private volatile Throwable failure;
  private volatile boolean stopped = true;
  private volatile String outage;
  private Thread thread;

  /**
   * @param target may be null to read only
   */
  public LogCopy(EtcdCluster from, int member, EtcdCluster to, String... more) {
    this(LOG, from, member, to, more);
  }

  LogCopy(String log, EtcdCluster from, int member, EtcdCluster to, String... more) {
    this.log = log;
    this.source = config(from.endpoint(member), more);
    this.target = to == null ? null : config(to.endpoints(), more);
    this.entries = new TreeMap<>();
  }

  private static EtcdConfig config(String endpoints, String... more) {
    Map<String, String> settings = new HashMap<>();
    settings.put(EtcdConfig.ENDPOINTS, endpoints);
    settings.put(EtcdConfig.STALL_TIMEOUT, "1000");
    settings.put(EtcdConfig.ON_COMPACTION, EtcdConfigDefinition.SNAPSHOT);
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return EtcdConfig.of(settings);
  }

  /** Another one that goes on where this one is, with other settings. */
  LogCopy with(EtcdCluster from, int member, EtcdCluster to, String... more) {
    LogCopy next = new LogCopy(log, from, member, to, more);
    next.place = place;
    next.entries.putAll(entries);
    return next;
  }

  public LogCopy start() {
    stopped = false;
    failure = null;
    thread = new Thread(this::run, "log-copy");
    thread.start();
    return this;
  }

  /** Entries that were read and not applied come again, as a topic gives them again. */
  private void run() {
    NavigableMap<Long, EtcdPlace> places = new TreeMap<>(Map.of(place.sequence(), place));
    EtcdApplier applier = null;
    try (EtcdLogReader reader = EtcdLogReader.open(source, log, place)) {
      applier = target == null ? null : EtcdApplier.open(target, log);
      carry(reader, applier, places);
    } catch (InterruptedException | RuntimeException | Error e) {
      failure = e;
    }
    if (applier != null) {
      Map.Entry<Long, EtcdPlace> applied = places.floorEntry(applier.applied());
      place = applied == null ? place : applied.getValue();
      applier.close();
    }
  }

  private void carry(
      EtcdLogReader reader, EtcdApplier applier, NavigableMap<Long, EtcdPlace> places)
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
        place = reader.place(run.last());
        places.put(place.sequence(), place);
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

  /** Why it has ended; null if it goes on. */
  public Throwable failure() {
    return failure;
  }

  /** How many snapshots have begun. */
  long starts() {
    synchronized (entries) {
      return entries.values().stream().filter(Entry::isStart).count();
    }
  }

  EtcdPlace place() {
    return place;
  }

  /** What the reader says that it waits for; null if it does not. */
  String outage() {
    return outage;
  }

  /** Stops; {@link #start} goes on from there. */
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
