package io.picsou.standby.pair.model;

import io.picsou.common.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Contacts servers of one kind at both sides at once, so that those which are down cost one timeout
 * together. Thread-safe.
 */
public final class FirstContact {
  /** How long an address is awaited if another one answers. */
  static final Duration SHORT_TIMEOUT = Duration.ofSeconds(4);

  /** The same for a side that is declared lost, while clients wait for the promotion. */
  static final Duration LOST_TIMEOUT = Duration.ofSeconds(3);

  /** How long a cluster that the command needs may at least take for its first answer. */
  static final Duration LONG_TIMEOUT = Duration.ofSeconds(15);

  private static final long STEP_MILLIS = 100;

  /** Sends one request to an address. */
  interface Probe<A> {
    /** Returns why the address is down, or an empty string if it has answered. */
    String ask(A address) throws InterruptedException;
  }

  private final Duration minTimeout;

  /** How long the fastest request has taken, or null while none has ended. */
  private final AtomicReference<Duration> fastest = new AtomicReference<>();

  public FirstContact() {
    this(SHORT_TIMEOUT);
  }

  FirstContact(Duration minTimeout) {
    this.minTimeout = minTimeout;
  }

  /**
   * Sends a request to each address of a cluster, and does not wait for them.
   *
   * @param isNeeded false if the operator has declared the side lost
   * @param limit how long to wait while no address answers. It may change during the wait
   */
  <A> Answers<A> ask(
      List<A> addresses, Probe<A> probe, boolean isNeeded, Supplier<Duration> limit) {
    Duration start = Time.SYSTEM.now();
    Map<A, Background<String>> requests = new LinkedHashMap<>();
    for (A address : new LinkedHashSet<>(addresses)) {
      requests.put(
          address,
          new Background<>(() -> {
            String failure = probe.ask(address);
            fastest.compareAndSet(null, Time.SYSTEM.now().minus(start));
            return failure;
          }));
    }
    return new Answers<>(requests, isNeeded, limit);
  }

  /**
   * On a busy machine, the command's own first connection takes seconds. An address is therefore
   * late only after twice the time of the fastest one.
   */
  private boolean isLate(Duration elapsed) {
    Duration reference = fastest.get();
    return elapsed.compareTo(LONG_TIMEOUT) >= 0
        || (reference != null && elapsed.compareTo(reference.multipliedBy(2)) >= 0);
  }

  /** The responses of one cluster, whose addresses have the type {@code A}. */
  final class Answers<A> {
    private final Map<A, Background<String>> requests;
    private final boolean isNeeded;
    private final Supplier<Duration> limit;

    private Answers(
        Map<A, Background<String>> requests, boolean isNeeded, Supplier<Duration> limit) {
      this.limit = limit;
      this.requests = requests;
      this.isNeeded = isNeeded;
    }

    /** Returns the first address of the list that answers. It does not wait for later ones. */
    Optional<A> firstAnswering() throws InterruptedException {
      for (Duration timeout = firstTimeout(); ; timeout = timeout.plusMillis(STEP_MILLIS)) {
        boolean isLast = haveAllEnded();
        for (A address : requests.keySet()) {
          if (failure(address, timeout).isEmpty()) {
            return Optional.of(address);
          }
        }
        if (isLast || isOver(timeout, /* hasAnswer= */ false)) {
          return Optional.empty();
        }
      }
    }

    /** Returns the addresses that have not answered, with the reasons. */
    Map<A, String> failures() throws InterruptedException {
      for (Duration timeout = firstTimeout(); ; timeout = timeout.plusMillis(STEP_MILLIS)) {
        boolean isLast = haveAllEnded();
        Map<A, String> failures = new LinkedHashMap<>();
        for (A address : requests.keySet()) {
          failures.put(address, failure(address, timeout));
        }
        boolean hasAnswer = failures.values().removeIf(String::isEmpty);
        if (isLast || isOver(timeout, hasAnswer)) {
          return failures;
        }
      }
    }

    private boolean haveAllEnded() {
      return requests.values().stream().allMatch(Background::isDone);
    }

    private Duration firstTimeout() {
      return isNeeded ? minTimeout : Collections.min(List.of(minTimeout, LOST_TIMEOUT));
    }

    private String failure(A address, Duration timeout) throws InterruptedException {
      return requests.get(address).await(timeout).orElse(address + ": no response");
    }

    private boolean isOver(Duration elapsed, boolean hasAnswer) {
      return isLate(elapsed) && (hasAnswer || elapsed.compareTo(limit.get()) >= 0);
    }
  }
}
