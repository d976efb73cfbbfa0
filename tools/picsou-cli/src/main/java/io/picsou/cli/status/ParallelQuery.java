package io.picsou.cli.status;

import io.picsou.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Queries several servers in parallel, with one deadline for all of them. */
public final class ParallelQuery {
  private final Duration timeout;
  private final List<String> unreachable = new ArrayList<>();

  public ParallelQuery(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Returns the combined responses of all servers that responded in time.
   *
   * @param queries the query for each server, by the server's name
   */
  public <T> List<T> run(Map<String, Callable<List<T>>> queries) throws InterruptedException {
    ExecutorService threads = Executors.newCachedThreadPool(ParallelQuery::thread);
    Timer deadline = Timer.start(timeout);
    Map<String, Future<List<T>>> pending = new LinkedHashMap<>();
    queries.forEach((server, query) -> pending.put(server, threads.submit(query)));
    List<T> responses = new ArrayList<>();
    for (Map.Entry<String, Future<List<T>>> each : pending.entrySet()) {
      try {
        responses.addAll(each.getValue().get(deadline.remainingNanos(), TimeUnit.NANOSECONDS));
      } catch (TimeoutException e) {
        unreachable.add(each.getKey() + " has not answered within " + timeout.toSeconds() + " s.");
      } catch (ExecutionException e) {
        unreachable.add(each.getKey() + " does not answer: " + reason(e));
      }
    }
    threads.shutdownNow();
    return responses;
  }

  /** Returns the innermost message. The outer exceptions are only Java's wrappers. */
  private static String reason(Throwable failure) {
    String reason = failure.toString();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      reason = cause.getMessage() == null ? reason : cause.getMessage();
    }
    return reason;
  }

  /** Uses daemon threads, so that a hanging query cannot keep the process alive. */
  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "status-query");
    thread.setDaemon(true);
    return thread;
  }

  /** Returns one sentence for each server that did not respond. */
  public List<String> unreachable() {
    return unreachable;
  }
}
