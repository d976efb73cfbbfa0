package io.picsou.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import io.picsou.cli.PicsouProcess;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.failover.FailoverSites.Restore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One randomized round on a healthy pair and a third cluster. Commands run in any direction, some
 * at the same time and some killed with SIGKILL. Meanwhile clients put and delete keys anywhere,
 * and clusters are lost, compacted, wiped, and restored from their own or another's backup. The
 * round ends with the last resort of docs/failover.md. Every acknowledged write must then be in the
 * clusters or in a rescue file, unless a restore has destroyed its only copy.
 */
final class FailoverRound {
  /** The site that is not part of the pair at first. The pair has the sites 0 and 1. */
  static final int THIRD = 2;

  private static final int EVENTS = 6;
  private static final Duration KILL_LIMIT = Duration.ofSeconds(12);
  private static final Pattern CONSENT = Pattern.compile("--discard-epoch ([\\w/:-]+)");

  /** What differs between replication by mirrors and by connectors. */
  interface Deployment {
    List<EtcdCluster> clusters();

    /** The prefix of the replicated keys. */
    String prefix();

    /** Whether the third site may become the source of the others. */
    boolean thirdMayLead();

    /** The command that replicates a site to another, and ends once both are equal. */
    List<String> start(int from, int to);

    /** The command for a planned switch. */
    List<String> promote(int site, int source);

    /** The command that promotes a site without its source. */
    List<String> promoteLost(int site);

    /** Starts replication that nobody stops before the end of the round. */
    default void leaveRunning(int from, int to, boolean replace) {}

    /** Something other than the etcd cluster of a site fails. */
    default void disturb(int site) {}

    /** Ends what the two methods above have begun. */
    void calmDown() throws InterruptedException;
  }

  private record Result(int code, String output) {}

  private final Deployment deployment;
  private final Path directory;
  private final long seed;
  private final Random random;
  private final FailoverSites sites;
  private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();
  private final List<Path> backups = new ArrayList<>();
  private final Map<Integer, String> outside = new HashMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  @SuppressWarnings("JdkObsolete") // Commands that overlap append to it from several threads.
  private final StringBuffer story = new StringBuffer();

  private int primary;
  private int writes;

  /**
   * @param directory for rescue files, backups and output
   * @param primary the site that clients use at first
   */
  FailoverRound(Deployment deployment, Path directory, long seed, int primary) {
    this.deployment = deployment;
    this.directory = directory;
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.sites = new FailoverSites(deployment.clusters());
    this.primary = primary;
  }

  /** Returns the site that is the primary at the end. */
  int run() throws Exception {
    try (sites) {
      Files.createDirectories(directory);
      begin();
      for (int i = 0; i < EVENTS; i++) {
        write(random.nextInt(4) == 0 ? otherThan(primary) : primary, 1 + random.nextInt(10));
        event();
      }
      recover();
      acknowledged.assertKept(content(primary), directory);
      outside.forEach((site, value) ->
          assertThat(sites.content(site, "outside")).isEqualTo(Map.of("outside", value)));
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed %s%n%s%n%s".formatted(seed, story, e), e);
    }
    System.out.printf("seed %s: %s writes, %s: right%n", seed, writes, counts);
    return primary;
  }

  private void begin() {
    sites.all().forEach(this::writeOutsideScope);
    write(primary, 20);
    assertThat(execute(deployment.start(primary, 1 - primary)).code()).isZero();
    backUp(primary);
    if (random.nextBoolean()) {
      execute(deployment.start(random.nextInt(THIRD), THIRD));
    }
    if (random.nextBoolean()) {
      boolean replace = random.nextBoolean();
      tell("replication keeps running, --replace " + replace);
      deployment.leaveRunning(primary, 1 - primary, replace);
    }
  }

  private void writeOutsideScope(int site) {
    outside.put(site, seed + " at " + site);
    sites.put(site, "outside", outside.get(site));
  }

  private void event() throws Exception {
    int site = random.nextInt(4) == 0 ? primary : otherThan(primary);
    int source = sourceFor(site);
    if (random.nextBoolean()) {
      backUp(random.nextInt(sites.all().size()));
    }
    switch (random.nextInt(15)) {
      case 0 -> toggle(source);
      case 1 -> {
        tell("disturbed at " + site % THIRD);
        deployment.disturb(site % THIRD);
      }
      case 2, 3 -> copy(deployment.start(source, site), source, site);
      case 4 -> copy(with(deployment.start(source, site), "--replace"), source, site);
      case 5, 6 -> promoted(site, copy(deployment.promote(site, source), source, site));
      case 7 -> promoted(site, command(deployment.promoteLost(site), sites.isDown(site)).code());
      case 8, 9 -> disaster(site, source);
      case 10 -> overlap(site, source);
      case 11 -> compact(source);
      default -> restore(random.nextInt(3) == 0 ? site : source);
    }
  }

  /** Picks another site, and the third one less often than one of the pair. */
  private int otherThan(int site) {
    if (site == THIRD) {
      return random.nextInt(THIRD);
    }
    return random.nextInt(4) == 0 ? THIRD : 1 - site;
  }

  private int sourceFor(int site) {
    int source = site != primary && random.nextInt(4) > 0 ? primary : otherThan(site);
    return source == THIRD && !deployment.thirdMayLead() ? 1 - site : source;
  }

  private void promoted(int site, int code) {
    if (code == 0 && (site != THIRD || deployment.thirdMayLead())) {
      count("promotions");
      primary = site;
    }
  }

  private void disaster(int site, int source) throws Exception {
    if (!sites.isDown(source)) {
      toggle(source);
    }
    promoted(site, command(deployment.promoteLost(site), sites.isDown(site)).code());
    write(site, 3);
    toggle(source);
  }

  /** Runs a promotion, and another command on the same clusters at the same time. */
  private void overlap(int site, int source) {
    bringAllBack();
    count("overlaps");
    List<String> first =
        random.nextBoolean() ? deployment.promoteLost(site) : deployment.promote(site, source);
    List<String> second =
        switch (random.nextInt(4)) {
          case 0 -> with(deployment.start(source, site), "--replace");
          case 1 -> deployment.promoteLost(source);
          default -> first;
        };
    tell("two commands at once");
    CompletableFuture<Result> other =
        CompletableFuture.supplyAsync(() -> execute(second), task -> new Thread(task).start());
    promoted(site, execute(first).code());
    other.join();
  }

  private void toggle(int site) {
    tell((sites.isDown(site) ? "back: " : "lost: ") + site);
    sites.toggle(site);
  }

  private void bringAllBack() {
    sites.all().stream().filter(sites::isDown).forEach(this::toggle);
  }

  private void compact(int site) {
    if (!sites.isDown(site)) {
      tell("compacted: " + site);
      sites.compact(site);
    }
  }

  private void backUp(int site) {
    if (!sites.isDown(site)) {
      Path file = directory.resolve("backup-" + backups.size() + "-of-" + site);
      tell(file.getFileName().toString());
      sites.backUp(site, file);
      backups.add(file);
    }
  }

  private void restore(int site) {
    bringAllBack();
    List<Restore> kinds = List.of(Restore.values());
    Restore kind = kinds.get(random.nextInt(kinds.size()));
    Path backup = backups.get(random.nextInt(backups.size()));
    tell("restored: %s, %s, %s".formatted(site, kind, backup.getFileName()));
    count(kind.name());
    acknowledged.forgetOnlyAt(site, sites.all().stream().map(this::content).toList());
    sites.restore(site, kind, backup);
    writeOutsideScope(site);
  }

  /** Runs a command after whose success the target must have the earlier writes of the source. */
  private int copy(List<String> arguments, int source, int target) throws Exception {
    if (sites.isDown(source) || sites.isDown(target)) {
      return command(arguments, true).code();
    }
    Set<String> before = acknowledged.among(content(source).values());
    Result result = command(arguments, false);
    // A repeated promotion may meet a site that is a standby already, and has foreign writes.
    if (result.code() == 0 && !result.output().contains("the primary already")) {
      assertThat(content(target).values())
          .as("the target after exit code 0")
          .containsAll(acknowledged.among(before));
    }
    return result.code();
  }

  /**
   * Runs a command, perhaps beside a client, and perhaps kills it.
   *
   * @param wouldWait whether it needs a cluster that is down
   */
  private Result command(List<String> arguments, boolean wouldWait) throws Exception {
    int clientSite = random.nextInt(THIRD);
    Random clientRandom = new Random(random.nextLong());
    int clientWrites = random.nextInt(3) == 0 ? 30 : 0;
    boolean killed = wouldWait || random.nextInt(3) == 0;
    CompletableFuture<Void> client =
        CompletableFuture.runAsync(() -> writeSlowly(clientSite, clientWrites, clientRandom));
    Result result = killed ? kill(arguments, wouldWait) : execute(arguments);
    client.join();
    return result;
  }

  private Result execute(List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    String[] all = withRescueDirectory(arguments).toArray(String[]::new);
    int code = Picsou.commandLine().setOut(writer).setErr(writer).execute(all);
    assertThat(code).as("a usage error: %s", output).isLessThan(2);
    return told(arguments, new Result(code, output.toString()));
  }

  private List<String> withRescueDirectory(List<String> arguments) {
    return arguments.get(0).equals("promote")
        ? arguments
        : with(arguments, "--rescue-dir=" + directory);
  }

  /** Kills the command after a random number of steps that show in its output or role records. */
  private Result kill(List<String> arguments, boolean wouldWait) throws Exception {
    int steps = 1 + random.nextInt(arguments.get(0).equals("connect") ? 16 : 4);
    long limit = wouldWait ? KILL_LIMIT.toNanos() / 3 : KILL_LIMIT.toNanos();
    try (PicsouProcess process = PicsouProcess.start(directory, withRescueDirectory(arguments))) {
      long begin = System.nanoTime();
      String last = progress(process);
      while (steps > 0 && process.isAlive() && System.nanoTime() - begin < limit) {
        Thread.sleep(60);
        String now = progress(process);
        steps -= now.equals(last) ? 0 : 1;
        last = now;
      }
      if (process.isAlive()) {
        count("kills");
      }
      process.close();
      return told(arguments, new Result(process.awaitEnd(), process.output()));
    }
  }

  private String progress(PicsouProcess process) throws IOException {
    StringBuilder state = new StringBuilder(process.output());
    for (int site : sites.all()) {
      if (!sites.isDown(site)) {
        state.append(sites.content(site, "picsou/applied/role/"));
        state.append(sites.content(site, "picsou/mirror/picsou/role/" + deployment.prefix()));
      }
    }
    return state.toString();
  }

  /** Makes the other sites standbys of the primary, and gives the consent that a refusal names. */
  private void recover() throws InterruptedException {
    bringAllBack();
    deployment.calmDown();
    String addresses = deployment.clusters().get(primary).endpoints();
    // It is refused if the primary was wiped, and so has nothing to promote.
    execute(
        List.of(
            "promote",
            "--lost",
            addresses,
            "--prefix",
            deployment.prefix(),
            "--allow-incomplete",
            "--skip=drain,revision,leases"));
    for (int site : sites.all()) {
      if (site != primary) {
        List<String> replace = with(deployment.start(primary, site), "--replace");
        Result result = execute(replace);
        Matcher consent = CONSENT.matcher(result.output());
        if (result.code() != 0 && consent.find()) {
          result = execute(with(replace, "--discard-epoch=" + consent.group(1)));
        }
        assertThat(result.code()).as("the exit code of the last resort").isZero();
        assertThat(content(site)).isEqualTo(content(primary));
      }
    }
    primary %= THIRD;
  }

  private void write(int site, int count) {
    if (sites.isDown(site)) {
      return;
    }
    tell("writes %s to %s at %s".formatted(writes + 1, writes + count, site));
    for (int i = 0; i < count; i++) {
      writeOne(site, random);
    }
    if (random.nextBoolean()) {
      deleteOne(site);
    }
  }

  private void writeSlowly(int site, int count, Random clientRandom) {
    for (int i = 0; i < count && !sites.isDown(site); i++) {
      writeOne(site, clientRandom);
      try {
        Thread.sleep(clientRandom.nextInt(200));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /** Writes a new key, with or without a lease, or replaces the value of one of a few keys. */
  private void writeOne(int site, Random choice) {
    String value = seed + "." + ++writes + "@" + site;
    String replaced = null;
    switch (choice.nextInt(6)) {
      case 0 -> sites.putLeased(site, deployment.prefix() + "leased/" + value, value);
      case 1, 2 -> {
        String key = deployment.prefix() + "hot/" + choice.nextInt(3);
        replaced = sites.content(site, key).get(key);
        sites.put(site, key, value);
      }
      default -> sites.put(site, deployment.prefix() + "once/" + value, value);
    }
    acknowledged.put(value, replaced);
  }

  private void deleteOne(int site) {
    Map<String, String> keys = new TreeMap<>(sites.content(site, deployment.prefix() + "once/"));
    if (keys.isEmpty()) {
      return;
    }
    String key = List.copyOf(keys.keySet()).get(random.nextInt(keys.size()));
    List<Integer> witnesses =
        sites.all().stream()
            .filter(each -> !sites.isDown(each) && sites.content(each, key).containsKey(key))
            .toList();
    tell("deleted %s at %s".formatted(key, site));
    sites.delete(site, key);
    acknowledged.delete(key, keys.get(key), witnesses);
  }

  private Map<String, String> content(int site) {
    return sites.content(site, deployment.prefix());
  }

  private static List<String> with(List<String> arguments, String... more) {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of(more));
    return all;
  }

  private void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  private Result told(List<String> arguments, Result result) {
    String text = "$ %s%n%s".formatted(String.join(" ", arguments), result.output());
    for (int site : sites.all()) {
      text = text.replace(deployment.clusters().get(site).endpoints(), "<" + site + ">");
    }
    tell("%s(exit code %s)".formatted(text, result.code()));
    return result;
  }

  private void tell(String line) {
    story.append(line + "\n");
  }
}
