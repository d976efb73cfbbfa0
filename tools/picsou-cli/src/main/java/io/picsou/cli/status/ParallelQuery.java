package io.picsou.cli.status;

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

/** Asks several servers at once, and waits for none of them longer than the deadline. */
final class ParallelQuery {
  private final Duration timeout;
  private final List<String> silent = new ArrayList<>();

  ParallelQuery(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * The answers of all that gave one, in one list.
   *
   * @param questions by the name of the server
   */
  <T> List<T> ask(Map<String, Callable<List<T>>> questions) throws InterruptedException {
    ExecutorService threads = Executors.newCachedThreadPool(ParallelQuery::thread);
    long end = System.nanoTime() + timeout.toNanos();
    Map<String, Future<List<T>>> pending = new LinkedHashMap<>();
    questions.forEach((server, question) -> pending.put(server, threads.submit(question)));
    List<T> answers = new ArrayList<>();
    for (Map.Entry<String, Future<List<T>>> each : pending.entrySet()) {
      try {
        long left = Math.max(0, end - System.nanoTime());
        answers.addAll(each.getValue().get(left, TimeUnit.NANOSECONDS));
      } catch (TimeoutException e) {
        silent.add(each.getKey() + " has not answered within " + timeout.toSeconds() + " s.");
      } catch (ExecutionException e) {
        silent.add(each.getKey() + " does not answer: " + reason(e));
      }
    }
    threads.shutdownNow();
    return answers;
  }

  /** The innermost cause that says something: what is around it is about Java. */
  private static String reason(Throwable failure) {
    String reason = failure.toString();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      reason = cause.getMessage() == null ? reason : cause.getMessage();
    }
    return reason;
  }

  /** One that hangs must not keep the process. */
  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "inquiry");
    thread.setDaemon(true);
    return thread;
  }

  /** A sentence about each server that gave no answer. */
  List<String> silent() {
    return silent;
  }
}
