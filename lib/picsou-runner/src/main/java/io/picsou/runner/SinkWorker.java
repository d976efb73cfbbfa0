package io.picsou.runner;

import io.picsou.common.connect.LinkTask;
import io.picsou.common.connect.TaskHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/**
 * Runs one sink task. It puts the records of the task's topics, and regularly calls {@code
 * preCommit} to learn which are durable. As in a Connect worker, a batch that failed with a {@link
 * RetriableException} is put again, and an idle task receives empty batches.
 */
final class SinkWorker extends Worker {
  /** The pause between two empty batches, and the longest wait for records. */
  private static final Duration IDLE = Duration.ofMillis(100);

  /** The shortest pause between two {@code preCommit} calls under a backlog. */
  private static final Duration MIN_COMMIT_INTERVAL = Duration.ofMillis(5);

  /** So many bytes are worth a commit of their own, because they occupy the link's window. */
  private static final long COMMIT_BYTES = 4 << 20;

  private final SinkTask task;
  private final Map<String, String> taskSettings;
  private final Map<TopicPartition, Subscription> subscriptions = new LinkedHashMap<>();
  private final long commitNanos;
  private final Runnable onConfirmed;
  private final TransferTimer timer;
  private final RetryBackoff putRetries;
  private final RetryBackoff commitRetries;
  private SinkContext context;
  private long lastCommit;
  private long uncommittedBytes;
  private final AtomicLong confirmed = new AtomicLong();
  private final AtomicLong confirmedEntries = new AtomicLong();
  private final AtomicLong put = new AtomicLong();

  SinkWorker(
      Plugin<SinkTask> plugin,
      Duration commitInterval,
      Runnable onConfirmed,
      TransferTimer timer,
      BiConsumer<String, Throwable> onFailure) {
    super(plugin.name(), onFailure);
    this.task = plugin.task();
    this.taskSettings = TaskHost.embedded(plugin.taskSettings());
    this.commitNanos = commitInterval.toNanos();
    this.onConfirmed = onConfirmed;
    this.timer = timer;
    this.putRetries = new RetryBackoff(plugin.name());
    this.commitRetries = new RetryBackoff(plugin.name());
  }

  /** Subscribes to a topic. Call this before the worker starts. */
  void subscribe(Topic topic) {
    subscriptions.put(topic.partition(), topic.subscribe(this::wake));
  }

  @Override
  void work() throws InterruptedException {
    Set<TopicPartition> assignment = Set.copyOf(subscriptions.keySet());
    context = new SinkContext(taskSettings, assignment);
    task.initialize(context);
    try {
      task.start(taskSettings);
      task.open(assignment);
      if (task instanceof LinkTask link) {
        subscriptions
            .values()
            .forEach(
                each -> each.topic().logSource().ifPresent(source -> identifyLog(link, source)));
        if (!subscriptions.values().stream().allMatch(each -> each.topic().isRepeatable())) {
          link.forgoReadingAgain();
        }
      }
      lastCommit = System.nanoTime();
      serve();
      task.close(assignment);
    } finally {
      subscriptions.values().forEach(Subscription::close);
      task.stop();
    }
  }

  /**
   * A sender must not connect before it knows its log. Receivers of another log would acknowledge
   * its entries, or append them to their copies.
   */
  private void identifyLog(LinkTask link, Replay.Source source) {
    while (source.isStarting() && !stopping()) {
      park(MIN_COMMIT_INTERVAL.toNanos());
    }
    source.fingerprint().ifPresent(link::identifyLog);
    source.checksum().ifPresent(link::continueChecksum);
  }

  private void serve() throws InterruptedException {
    try {
      while (!stopping()) {
        step();
      }
    } catch (RuntimeException | Error failure) {
      commitAfterFailure(failure);
      throw failure;
    }
    commit();
  }

  /** Calls {@code preCommit} one last time for a failed task, as a Connect worker does. */
  private void commitAfterFailure(Throwable failure) throws InterruptedException {
    try {
      commit();
    } catch (RuntimeException e) {
      failure.addSuppressed(e);
    }
  }

  @Override
  void afterFailure() {
    subscriptions.values().forEach(Subscription::abandon);
  }

  private void step() throws InterruptedException {
    context.takeSeeks().forEach(this::seek);
    boolean moved = putNext();

    if (commitDue()) {
      commit();
    }
    if (!moved) {
      long untilCommit = commitNanos - (System.nanoTime() - lastCommit);
      park(Math.min(IDLE.toNanos(), untilCommit));
    }
  }

  private void seek(TopicPartition partition, long offset) {
    Subscription subscription = subscriptions.get(partition);
    if (subscription == null) {
      throw new IllegalArgumentException("offset() for " + partition + ", which is not assigned");
    }
    subscription.seek(offset);
  }

  private boolean putNext() throws InterruptedException {
    boolean found = false;
    boolean moved = false;
    for (Subscription subscription : subscriptions.values()) {
      if (!context.paused(subscription.topic().partition())) {
        List<SinkRecord> records = subscription.read();
        if (!records.isEmpty() && subscription.position() < subscription.topic().end()) {
          timer.onPut();
        }
        found |= !records.isEmpty();
        moved |= !records.isEmpty() && put(records);
      }
    }
    if (!found) {
      put(List.of());
    }
    return moved;
  }

  /** Puts records into the task. Returns whether it accepted any. */
  private boolean put(List<SinkRecord> records) {
    try {
      task.put(records);
    } catch (RetriableException e) {
      Duration backoff = putRetries.failed(e, System.nanoTime());
      pause(context.takeTimeout(backoff));
      return false;
    }
    putRetries.succeeded();
    if (!records.isEmpty()) {
      SinkRecord last = records.get(records.size() - 1);
      Subscription subscription =
          subscriptions.get(new TopicPartition(last.topic(), last.kafkaPartition()));
      // A sender reads again only what a quorum of receivers already has.
      if (!(task instanceof LinkTask)) {
        subscription.noteReplayed(records);
      }
      subscription.seek(last.kafkaOffset() + 1);
      uncommittedBytes += Batch.bytes(records);
      put.addAndGet(subscription.topic().count(records));
    }
    return !records.isEmpty();
  }

  private boolean commitDue() {
    long since = System.nanoTime() - lastCommit;
    if (since >= commitNanos || context.takeCommitRequest()) {
      return true;
    }
    return since >= MIN_COMMIT_INTERVAL.toNanos()
        && (uncommittedBytes >= COMMIT_BYTES
            || subscriptions.values().stream().anyMatch(s -> s.topic().full()));
  }

  private void commit() {
    Map<TopicPartition, OffsetAndMetadata> current = new HashMap<>();
    subscriptions.forEach((tp, s) -> current.put(tp, s.topic().position(s.position())));
    lastCommit = System.nanoTime();
    uncommittedBytes = 0;
    Map<TopicPartition, OffsetAndMetadata> safe;
    try {
      safe = task.preCommit(current);
      commitRetries.succeeded();
    } catch (RetriableException e) {
      pause(commitRetries.failed(e, System.nanoTime()));
      return;
    }
    boolean advanced = false;
    for (Map.Entry<TopicPartition, OffsetAndMetadata> entry : safe.entrySet()) {
      Subscription subscription = subscriptions.get(entry.getKey());
      if (subscription != null) {
        long offset = Math.min(entry.getValue().offset(), subscription.position());
        confirmed.addAndGet(subscription.topic().count(subscription.confirmed(), offset));
        long replayed = subscription.confirmReplayed(offset);
        confirmedEntries.addAndGet(
            replayed + subscription.topic().entriesBetween(subscription.confirmed(), offset));
        // Only heartbeats follow the end of a topic, and they do not extend the time.
        if (replayed > 0
            || subscription.confirmed() < Math.min(offset, subscription.topic().end())) {
          timer.onConfirmed();
        }
        advanced |= subscription.confirm(offset);
      }
    }
    if (advanced) {
      onConfirmed.run();
    }
  }

  /** Returns whether the task reads a topic. */
  boolean reads(String topic) {
    return subscriptions.keySet().stream().anyMatch(each -> each.topic().equals(topic));
  }

  /** Whether the task has confirmed everything that is in its topics. */
  boolean drained() {
    return subscriptions.values().stream().allMatch(Subscription::drained);
  }

  /** How many records the task has taken. */
  long putRecords() {
    return put.get();
  }

  /** How many of those are durable. */
  long confirmedRecords() {
    return confirmed.get();
  }

  /** How many entries the durable records contain. */
  long confirmedEntries() {
    return confirmedEntries.get();
  }
}
