package io.picsou.cli.connect.pair;

import io.picsou.cli.process.Background;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Contacts all addresses of a cluster at once, so that those which are down cost one timeout
 * together. Thread-safe.
 *
 * @param <A> the type of an address
 */
final class FirstContact<A> {
  /** How long an address is awaited if another one answers, or if its side is declared lost. */
  static final Duration SHORT_TIMEOUT = Duration.ofSeconds(4);

  /** How long a cluster that the command needs may take for its first answer. */
  static final Duration LONG_TIMEOUT = Duration.ofSeconds(15);

  private static final long STEP_MILLIS = 100;

  /** Sends one request to an address. */
  interface Probe<A> {
    /** Returns why the address is down, or an empty string if it has answered. */
    String ask(A address) throws InterruptedException;
  }

  private final Map<A, Background<String>> requests = new LinkedHashMap<>();
  private final Duration shortTimeout;
  private final Duration longTimeout;

  /** Sends the requests, and does not wait for them. */
  FirstContact(List<A> addresses, Probe<A> probe, Duration shortTimeout, Duration longTimeout) {
    this.shortTimeout = shortTimeout;
    this.longTimeout = longTimeout;
    addresses.forEach(
        each -> requests.computeIfAbsent(each, key -> new Background<>(() -> probe.ask(key))));
  }

  /** Returns the first address of the list that answers. It does not wait for later ones. */
  Optional<A> firstAnswering() throws InterruptedException {
    for (Duration timeout = shortTimeout;
        timeout.compareTo(longTimeout) <= 0;
        timeout = timeout.plusMillis(STEP_MILLIS)) {
      for (Map.Entry<A, Background<String>> each : requests.entrySet()) {
        if (each.getValue().await(timeout).filter(String::isEmpty).isPresent()) {
          return Optional.of(each.getKey());
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the addresses that have not answered, with the reasons. */
  Map<A, String> failures() throws InterruptedException {
    Duration timeout = firstAnswering().isPresent() ? shortTimeout : longTimeout;
    Map<A, String> failures = new LinkedHashMap<>();
    for (Map.Entry<A, Background<String>> each : requests.entrySet()) {
      failures.put(
          each.getKey(), each.getValue().await(timeout).orElse(each.getKey() + ": no response"));
    }
    failures.values().removeIf(String::isEmpty);
    return failures;
  }
}
