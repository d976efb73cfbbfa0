package io.picsou.log.digest;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.common.connect.WorkerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Offers digests of the files of one replica while its task runs. A question names a connector, and
 * never a path, so it reaches no other file of the worker. Thread-safe.
 */
public final class DigestService implements AutoCloseable {
  public static final String SETTING = "picsou.worker.check.digests";

  /** Each comparison keeps a CPU busy, so further ones get no answer until one has ended. */
  static final int MAX_JOBS = 4;

  /** How long a question waits for an answer that is not ready. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(500);

  private static final Set<DigestService> OPEN = ConcurrentHashMap.newKeySet();

  /** Lists the files of a replica. Any thread may call it. */
  public interface Files {
    LogSnapshot snapshot() throws IOException, InterruptedException;
  }

  private final String connector;
  private final int replica;
  private final Files files;
  private final LongSupplier written;
  private final Map<Long, DigestJob> jobs = new HashMap<>();

  private DigestService(String connector, int replica, Files files, LongSupplier written) {
    this.connector = connector;
    this.replica = replica;
    this.files = files;
    this.written = written;
  }

  /**
   * Answers for a replica until the result is closed.
   *
   * @param settings those of its task
   * @param written supplies the last entry that was read from a log, or is durable in a copy
   */
  public static DigestService open(
      Map<String, String> settings, int replica, Files files, LongSupplier written) {
    DigestService service =
        new DigestService(settings.getOrDefault("name", ""), replica, files, written);
    OPEN.add(service);
    return service;
  }

  /** Returns the setting by which the command sends a {@link DigestRequest}. */
  public static SettingsGroup setting() {
    return WorkerMessage.setting(
        SETTING,
        "A validation with it lists, as recommended values, digests of the files that a connector's"
            + " tasks use on that worker. picsou connect verify uses it, and tasks ignore it.",
        question ->
            answer(DigestRequest.of(question)).stream().map(DigestReport::toMessage).toList());
  }

  /** Returns a report for each of the connector's replicas in this process that takes part. */
  public static List<DigestReport> answer(DigestRequest request) {
    List<DigestJob> asked =
        OPEN.stream()
            .filter(each -> each.connector.equals(request.connector()))
            .flatMap(each -> each.ask(request).stream())
            .toList();
    Timer deadline = Timer.start(ANSWER_TIMEOUT);
    List<DigestReport> reports = new ArrayList<>();
    try {
      for (DigestJob job : asked) {
        job.report(deadline).ifPresent(reports::add);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return reports;
  }

  private synchronized Optional<DigestJob> ask(DigestRequest request) {
    if (request.isLast() && jobs.containsKey(request.key())) {
      jobs.get(request.key()).close();
    }
    jobs.values().removeIf(DigestJob::hasEnded);
    if (request.replicas().contains((long) replica) && jobs.size() < MAX_JOBS) {
      jobs.computeIfAbsent(request.key(), this::start);
    }
    Optional<DigestJob> job = Optional.ofNullable(jobs.get(request.key()));
    job.ifPresent(each -> each.ask(request.entries()));
    return job;
  }

  private DigestJob start(long key) {
    DigestJob job =
        new DigestJob(replica, files, written.getAsLong(), new PrefixHash(key), Time.SYSTEM);
    Thread thread = new Thread(job, "picsou-digest-" + connector + "-" + replica);
    thread.setDaemon(true);
    thread.start();
    return job;
  }

  @Override
  public synchronized void close() {
    OPEN.remove(this);
    jobs.values().forEach(DigestJob::close);
  }
}
