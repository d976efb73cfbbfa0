package io.picsou.lab.demo.etcd;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The steps of the demo. It reads etcd only with etcdctl, so Picsou does not verify itself. */
final class DemoScenario {
  private static final String AT_A = "etcdctl --endpoints $A ";
  private static final String AT_B = "etcdctl --endpoints $B ";
  private static final String STATUS = "picsou connect status pair.properties";
  private static final String FAILOVER = "picsou connect failover pair.properties b";
  private static final String GREETING = Sandbox.PREFIX + "greeting";
  private static final String LOCK = Sandbox.PREFIX + "lock";
  private static final int TTL_SECONDS = 3_600;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final long POLL_MILLIS = 100;

  /** Long enough to include the rebalance, which begins when the worker's session of 10 s ends. */
  private static final Duration WRITING = Duration.ofSeconds(15);

  private final Sandbox sandbox;
  private final Shell shell;
  private final Consumer<String> out;
  private final Map<String, String> written = new TreeMap<>();
  private int steps;

  DemoScenario(Sandbox sandbox, Shell shell, Consumer<String> out) {
    this.sandbox = sandbox;
    this.shell = shell;
    this.out = out;
  }

  /** Starts both sites, and returns when B is a healthy standby of A. */
  void startPair() throws IOException, InterruptedException {
    step(
        "Start the sites A and B. Each has %s etcd members, a Kafka broker and %<s Connect workers."
            .formatted(DemoSite.REPLICAS));
    out.accept(
        "# Picsou's connectors run in those workers. They carry each etcd write through Kafka to the other site.");
    sandbox.start();
    out.accept(
        "$ . " + Shell.quote(sandbox.environment()) + "    # sets $A and $B to the etcd endpoints");
    out.accept("# The output omits progress details, and warnings that one broker is too few.");

    step(
        "Make B the standby of A. The file pair.properties describes the sites, and calls them a and b.");
    shell.show(put(Sandbox.PREFIX + "color", "blue"));
    shell.show(put(GREETING, "hello"));
    shell.show("picsou connect start pair.properties a b");
    awaitCopy(GREETING);
    Shell.Result status = retry(STATUS, result -> result.exitCode() == 0);
    out.accept("$ " + STATUS);
    status.orThrow().forEach(out);
    out.accept("# A disaster now could lose only writes that are newer than that age.");
    out.accept("# \"Survive\" means that replication would continue.");
  }

  void printNextSteps() throws IOException, InterruptedException {
    shell.show("cat pair.properties");
    step("Try these commands in another terminal, or follow docs/getting-started.md.");
    List.of(
            ". " + Shell.quote(sandbox.environment()),
            AT_A + "put " + GREETING + " goodbye",
            AT_B + "get " + GREETING,
            STATUS,
            FAILOVER)
        .forEach(command -> out.accept("  " + command));
    out.accept("");
  }

  /** Loses first a worker and then the primary's site, and verifies the promoted standby. */
  void failOver() throws IOException, InterruptedException {
    step("Write a key with a lease to A, and read it from B.");
    String lease =
        find("lease (\\p{XDigit}+) granted", shell.show(AT_A + "lease grant " + TTL_SECONDS));
    shell.show(put(LOCK, "held") + " --lease " + lease);
    awaitCopy(LOCK);
    shell.show(AT_B + "get " + LOCK + " --print-value-only");

    step("Kill a Connect worker of A, and keep writing for %s s.".formatted(WRITING.toSeconds()));
    sandbox.a.workers.requireAlive();
    kill(List.of(sandbox.a.workers.process(0).pid()));
    measurePause();

    step("Destroy site A with its data, and fail over to B.");
    kill(sandbox.a.pids());
    sandbox.a.kill();
    sandbox.a.deleteData();
    out.accept("# The demo has also deleted the data directories of A.");
    out.accept(
        "# --lost promotes B to primary without waiting for A, which is its source. The epoch counts such promotions.");
    long start = System.nanoTime();
    AtomicLong waited = new AtomicLong();
    shell.show(
        FAILOVER + " --lost",
        line -> {
          if (line.contains("Clients may write")) {
            waited.set(System.nanoTime() - start);
          }
        });
    out.accept(
        "# The time in that output is that of the last heartbeat from A, so its age includes the outage.");
    out.accept(
        "# One key was not written again with the others, because restoring its lease does that.");
    out.accept(
        "# Clients could have resumed on B %s after the start of that command."
            .formatted(seconds(waited.get())));

    step("Verify the keys and the lease in B.");
    String listing = AT_B + "get --prefix " + Sandbox.PREFIX;
    out.accept("$ " + listing + "    # the output is omitted");
    verifyKeys(written, shell.run(listing).orThrow());
    out.accept("# The %s keys and their values are those written to A.".formatted(written.size()));
    verifyLease();
    out.accept("");
    out.accept("OK: B is the primary, with all %s keys and the lease.".formatted(written.size()));
  }

  private void measurePause() throws IOException, InterruptedException {
    long start = System.nanoTime();
    long longest = 0;
    int count = 0;
    do {
      String key = Sandbox.PREFIX + "order/" + ++count;
      String command = put(key, "item-" + count);
      if (count == 1) {
        shell.show(command + "    # and so on, one key at a time");
      } else {
        shell.run(command).orThrow();
      }
      long acknowledged = System.nanoTime();
      awaitCopy(key);
      longest = Math.max(longest, System.nanoTime() - acknowledged);
      Thread.sleep(POLL_MILLIS);
    } while (System.nanoTime() - start < WRITING.toNanos());
    out.accept(
        "# Every write reached B. The longest pause was %s, between a put in A and its arrival in B."
            .formatted(seconds(longest)));
  }

  /** Compares the output of {@code etcdctl get}, in which keys and values alternate. */
  static void verifyKeys(Map<String, String> expected, List<String> listing) throws IOException {
    Map<String, String> actual = new TreeMap<>();
    for (int i = 0; i + 1 < listing.size(); i++) {
      // etcdctl logs its retries before the first key.
      if (listing.get(i).startsWith(Sandbox.PREFIX)) {
        actual.put(listing.get(i), listing.get(i + 1));
      }
    }
    var differing = new TreeSet<>(expected.keySet());
    differing.addAll(actual.keySet());
    differing.removeIf(key -> actual.containsKey(key) && actual.get(key).equals(expected.get(key)));
    if (!differing.isEmpty()) {
      throw new IOException("B differs from what was written to A in " + differing + ".");
    }
  }

  /** A promotion gives each lease a new ID. */
  private void verifyLease() throws IOException, InterruptedException {
    List<String> fields = shell.run(AT_B + "get " + LOCK + " -w fields").orThrow();
    long lease = Long.parseLong(find("\"Lease\" : (\\d+)", fields));
    if (lease == 0) {
      throw new IOException(LOCK + " has no lease in B.");
    }
    out.accept("# The new lease ID comes from: " + AT_B + "get " + LOCK + " -w fields");
    List<String> lines =
        shell.show(AT_B + String.format(Locale.ROOT, "lease timetolive %016x --keys", lease));
    if (Long.parseLong(find("TTL\\((\\d+)s\\)", lines)) != TTL_SECONDS) {
      throw new IOException("The lease of " + LOCK + " has another TTL in B than it had in A.");
    }
  }

  /** Returns the command that writes a key to A, and expects that key in B from now on. */
  private String put(String key, String value) {
    written.put(key, value);
    return AT_A + "put " + key + " " + value;
  }

  private void awaitCopy(String key) throws IOException, InterruptedException {
    Predicate<Shell.Result> arrived = result -> result.lines().contains(written.get(key));
    if (!arrived.test(retry(AT_B + "get " + key, arrived))) {
      out.accept("$ " + STATUS);
      shell.run(STATUS).lines().forEach(out);
      throw new IOException(
          "The value of %s has not reached B after %s s.".formatted(key, TIMEOUT.toSeconds()));
    }
  }

  /** Returns the first result that is good, or the last one if the time is up. */
  private Shell.Result retry(String command, Predicate<Shell.Result> good)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      Shell.Result result = shell.run(command);
      if (good.test(result) || System.nanoTime() - start > TIMEOUT.toNanos()) {
        return result;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void kill(List<Long> pids) throws IOException, InterruptedException {
    shell.show(pids.stream().map(String::valueOf).collect(Collectors.joining(" ", "kill -9 ", "")));
  }

  private void step(String title) {
    if (steps > 0) {
      out.accept("");
    }
    out.accept("# " + ++steps + ". " + title);
  }

  private static String find(String pattern, List<String> lines) throws IOException {
    String text = String.join("\n", lines);
    Matcher match = Pattern.compile(pattern).matcher(text);
    if (!match.find()) {
      throw new IOException("Unexpected output of etcdctl: " + text);
    }
    return match.group(1);
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }
}
