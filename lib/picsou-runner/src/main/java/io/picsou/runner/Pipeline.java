package io.picsou.runner;

import io.picsou.common.connect.CopyConnector;
import io.picsou.common.connect.LinkTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs connector tasks in one process, without a broker. Every record that a source sends to a
 * topic goes to all sinks that subscribe to it.
 *
 * <p>Delivery is at least once: after a crash, a source resumes after the last record that all
 * sinks had confirmed. Sinks must therefore recognize duplicates, which Picsou's sinks do by the
 * sequence number.
 *
 * <p>As in a Connect worker, a failed task does not stop the others. The records that a failed
 * source had sent are still delivered, and their offsets are saved. The records that a failed sink
 * had not confirmed are read again after a restart, regardless of the progress of other sinks.
 *
 * <p>Thread-safe.
 */
public final class Pipeline implements AutoCloseable {
  /** The failure of a connector, or of the pipeline itself if offsets cannot be saved. */
  public record Failure(String connector, Throwable cause) {}

  private static final Logger log = LoggerFactory.getLogger(Pipeline.class);

  private final PipelineOptions options;
  private long acknowledged;
  private final OffsetsFile offsets;
  private final Map<String, Topic> topics = new TreeMap<>();
  private final List<Connector> connectors = new ArrayList<>();
  private final List<SourceWorker> sources = new ArrayList<>();
  private final List<SinkWorker> sinks = new ArrayList<>();
  private final Map<String, LinkTask> links = new LinkedHashMap<>();
  private final OffsetCommitter committer;
  private final TransferTimer timer = new TransferTimer();
  private final Consumer<Failure> onFailure;
  private final List<Failure> failures = new CopyOnWriteArrayList<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private boolean closed;

  /** The topics with a sink that needs one record for each entry. */
  private final Set<String> unpackedTopics = new HashSet<>();

  private Pipeline(PipelineOptions options, OffsetsFile offsets, Consumer<Failure> onFailure) {
    this.options = options;
    this.offsets = offsets;
    this.onFailure = onFailure;
    this.committer = new OffsetCommitter(sources, offsets, this::abort);
  }

  /**
   * Validates the connectors, connects them through topics, and starts them.
   *
   * @param onFailure called at once, on any thread, for every connector that fails
   * @throws InvalidConfigurationException with all problems found; nothing is left running
   */
  public static Pipeline start(
      List<ConnectorFile> files, PipelineOptions options, Consumer<Failure> onFailure) {
    List<PluginLoader.Checked> checked = PluginLoader.check(files);
    Pipeline pipeline = new Pipeline(options, OffsetsFile.open(options.offsets()), onFailure);
    checked.stream()
        .filter(each -> each.isSink() && !each.readsPackedRecords())
        .forEach(sink -> pipeline.unpackedTopics.addAll(sink.topics()));
    try {
      // Sources come first, because a topic's offsets depend on its source.
      checked.stream()
          .sorted(Comparator.comparing(PluginLoader.Checked::isSink))
          .forEach(pipeline::add);
    } catch (RuntimeException e) {
      pipeline.close();
      throw e;
    }
    pipeline.sinks.forEach(Worker::start);
    pipeline.sources.forEach(Worker::start);
    pipeline.committer.start();
    return pipeline;
  }

  private void add(PluginLoader.Checked checked) {
    connectors.add(checked.connector());
    if (checked.isSink()) {
      Plugin<SinkTask> plugin = PluginLoader.start(checked, SinkTask.class, offsets);
      SinkWorker sink =
          new SinkWorker(plugin, options.commitInterval(), committer::wake, timer, this::fail);
      checked
          .topics()
          .forEach(name -> sink.subscribe(topics.computeIfAbsent(name, this::newTopic)));
      sinks.add(sink);
      addIfLink(plugin);
      if (checked.connector() instanceof CopyConnector copy) {
        for (SourceWorker source : sources) {
          if (links.containsKey(source.name()) && checked.topics().contains(source.ownTopic())) {
            links.get(source.name()).continueCopy(copy, plugin.taskSettings());
          }
        }
      }
    } else {
      Plugin<SourceTask> plugin = PluginLoader.start(checked, SourceTask.class, offsets);
      sources.add(new SourceWorker(plugin, topics, offsets, this::fail));
      addIfLink(plugin);
    }
  }

  private void addIfLink(Plugin<?> plugin) {
    if (plugin.task() instanceof LinkTask link) {
      links.put(plugin.name(), link);
    }
  }

  /** Creates a topic. Sinks can replay it if exactly one source is configured to write it. */
  private Topic newTopic(String name) {
    List<SourceWorker> writers =
        sources.stream().filter(each -> name.equals(each.ownTopic())).toList();
    SourceWorker source = writers.size() == 1 ? writers.get(0) : null;
    Map<String, String> partition = source == null ? null : source.logPartition();
    Topic topic;
    if (partition == null) {
      topic = new Topic(name, offsets.next(name), null, options);
    } else {
      NavigableMap<Long, Map<String, ?>> known = offsets.history(source.name(), partition);
      topic =
          new Topic(
              name, known.isEmpty() ? 0 : known.lastKey(), partition.get(LogOffsets.RSM), options);
      source.rotatedPattern().map(RotationIndex::new).ifPresent(topic::indexRotations);
      for (Map.Entry<Long, Map<String, ?>> each : known.entrySet()) {
        ReplayIndex.Position position =
            new ReplayIndex.Position(each.getKey(), partition, each.getValue());
        topic.replayIndex().passed(position);
      }
      topic.rotationIndex().ifPresent(index -> offsets.keep(source.name(), partition, index));
      if (!unpackedTopics.contains(name) && source.packUnlessConfigured()) {
        topic.countEntries();
      }
    }
    topic.replayFrom(source);
    return topic;
  }

  private void fail(String connector, Throwable cause) {
    log.debug("{} failed", connector, cause);
    Failure failure = new Failure(connector, cause);
    failures.add(failure);
    for (SourceWorker source : sources) {
      if (links.containsKey(source.name())
          && sinks.stream()
              .anyMatch(sink -> sink.name().equals(connector) && sink.reads(source.ownTopic()))) {
        links.get(source.name()).onSinkFailure();
      }
    }
    onFailure.accept(failure);
    if (workers().allMatch(Worker::failed)) {
      ended.countDown();
    }
  }

  /** Ends the whole pipeline, because no progress can be recorded if offsets cannot be saved. */
  private void abort(String name, Throwable cause) {
    fail(name, cause);
    ended.countDown();
  }

  private Stream<Worker> workers() {
    return Stream.concat(sources.stream(), sinks.stream());
  }

  /**
   * Waits until the pipeline has ended, which it does when it is closed, all connectors have
   * failed, or offsets cannot be saved.
   *
   * @return false on timeout
   */
  public boolean await(Duration timeout) throws InterruptedException {
    return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the failures in the order in which they occurred. */
  public List<Failure> failures() {
    return List.copyOf(failures);
  }

  /** Returns the progress of every connector, sources first. */
  public List<ConnectorProgress> progress() {
    List<ConnectorProgress> progress = new ArrayList<>();
    for (SourceWorker source : sources) {
      progress.add(
          new ConnectorProgress(
              source.name(), source.state(), source.polled(), source.committedRecords()));
    }
    for (SinkWorker sink : sinks) {
      progress.add(
          new ConnectorProgress(
              sink.name(), sink.state(), sink.putRecords(), sink.confirmedRecords()));
    }
    return progress;
  }

  /** Returns the most entries that one sink has confirmed since the start. */
  public long transferredEntries() {
    return sinks.stream().mapToLong(SinkWorker::confirmedEntries).max().orElse(0);
  }

  /**
   * Returns the time from the first record that a sink took to the last confirmation, ignoring
   * heartbeats.
   */
  public Duration transferTime() {
    return timer.elapsed();
  }

  /** Returns a number that changes with the {@link #progress} of all records except heartbeats. */
  public long activity() {
    return failures.size() + topics.values().stream().mapToLong(Topic::activity).sum();
  }

  /**
   * Returns whether a link makes progress that {@link #activity} does not show yet. That includes
   * acknowledgments within a record since the previous call, so only one thread may call this.
   */
  public boolean isLinkProgressing() {
    long before = acknowledged;
    acknowledged = links.values().stream().mapToLong(LinkTask::acknowledged).sum();
    // The heartbeats of a drained link are acknowledged too.
    return (acknowledged != before && !drained())
        || links.values().stream().anyMatch(LinkTask::isProgressing);
  }

  /**
   * Returns the sources that cannot read their logs at the moment, by name, each with the reason.
   */
  public Map<String, String> outages() {
    Map<String, String> outages = new LinkedHashMap<>();
    for (SourceWorker source : sources) {
      String outage = source.outage();
      if (outage != null && !source.failed()) {
        outages.put(source.name(), outage);
      }
    }
    return outages;
  }

  /**
   * Returns the senders whose log the receivers refuse, by name, each with the reason. Their
   * records may be confirmed nevertheless, by acknowledgments for the other log.
   */
  public Map<String, String> refusals() {
    Map<String, String> refusals = new LinkedHashMap<>();
    links.forEach((name, link) -> refusals.compute(name, (same, none) -> link.logRefusal()));
    return refusals;
  }

  /**
   * Returns whether the pipeline has caught up: every source has reported that its log has nothing
   * new, every running sink has confirmed all records, no sender's log is refused, and the offsets
   * are saved unless a failed sink prevents that. Heartbeats after the last change do not count.
   */
  public boolean drained() {
    return outages().isEmpty()
        && refusals().isEmpty()
        && sources.stream().noneMatch(SourceWorker::hasBacklog)
        && sinks.stream().allMatch(sink -> sink.failed() || sink.drained())
        && (sinks.stream().anyMatch(Worker::failed)
            || sources.stream().allMatch(SourceWorker::drained));
  }

  /**
   * Lets the senders declare to their receivers that the logs have ended, or withdraws that. Call
   * it regularly, and pass true only while the pipeline is {@link #drained}. The log of a failed
   * source never ends, and that of a receiver ends only with the log of its own senders.
   *
   * @return the tasks of links whose copies are not known to be complete, by name, each with the
   *     reason. Links with a failed task are left out
   */
  public Map<String, String> declareEnd(boolean hasEnded) {
    Map<String, String> unconfirmed = new LinkedHashMap<>();
    Set<SinkWorker> unfinished = new HashSet<>();
    for (SourceWorker source : sources) {
      List<SinkWorker> readers =
          sinks.stream().filter(sink -> sink.reads(source.ownTopic())).toList();
      LinkTask receiver = links.get(source.name());
      String reason = receiver == null ? null : receiver.unconfirmedEnd();
      if (source.failed() || reason != null) {
        unfinished.addAll(readers);
      }
      if (reason != null && !source.failed() && readers.stream().noneMatch(Worker::failed)) {
        unconfirmed.put(source.name(), reason);
      }
    }
    for (SinkWorker sink : sinks) {
      LinkTask sender = links.get(sink.name());
      if (sender != null) {
        boolean mayEnd = !sink.failed() && !unfinished.contains(sink);
        sender.declareEnd(hasEnded && mayEnd);
        unconfirmed.compute(sink.name(), (name, none) -> mayEnd ? sender.unconfirmedEnd() : null);
      }
    }
    return unconfirmed;
  }

  /**
   * Stops the pipeline in the order that loses the least work: sources stop polling, sinks commit,
   * offsets are saved and committed to the sources, and then the source tasks stop. Each step waits
   * at most {@code stopTimeout} per task. It is idempotent.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    sources.forEach(Worker::requestStop);
    topics.values().forEach(Topic::close);
    sources.forEach(this::join);
    sinks.forEach(Worker::requestStop);
    sinks.forEach(this::join);
    committer.requestStop();
    join(committer);
    sources.forEach(source -> stopQuietly(source.name(), source::stopTask));
    connectors.forEach(connector -> stopQuietly(connector.getClass().getName(), connector::stop));
    offsets.close();
    ended.countDown();
  }

  private void join(Worker worker) {
    try {
      if (!worker.join(options.stopTimeout())) {
        log.warn("{} did not stop in time; continuing without it", worker.name());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs a stop action and logs any failure, so that one connector cannot keep the others from
   * stopping.
   */
  private static void stopQuietly(String name, Runnable stop) {
    try {
      stop.run();
    } catch (RuntimeException e) {
      log.warn("{} failed to stop", name, e);
    }
  }
}
