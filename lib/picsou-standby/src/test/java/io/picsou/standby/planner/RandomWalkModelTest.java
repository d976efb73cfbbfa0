package io.picsou.standby.planner;

import static io.picsou.standby.planner.ModelCommand.require;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.standby.planner.ClusterState.Access;
import io.picsou.standby.planner.ModelCommand.Outcome;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import io.picsou.standby.planner.WalkCluster.Lineage;
import io.picsou.standby.planner.WalkCluster.Revision;
import io.picsou.standby.planner.WalkCommand.Arguments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs seeded random sequences of events on three clusters with two key ranges, which mirrors
 * replicate together or apart. An event is a client's put or deletion; an outage; a compaction; a
 * wipe, or a restore from a backup of any cluster, with or without a bumped revision or a new
 * cluster ID; any command, of which two may interleave or be killed; or the restart of an old
 * service with its old options. Some users may only read their source. {@code -Dpicsou.walks} sets
 * the number of walks. The invariants are:
 *
 * <ol>
 *   <li>Replication undoes no put or deletion unless it is in a cluster or a rescue file, and
 *       undoes no write to a primary, and no promotion, without consent.
 *   <li>A command changes neither the keys nor the role nor the replication of another range.
 *   <li>Success means that the command's goal holds.
 *   <li>A refused command has changed nothing.
 *   <li>From every state, documented commands and their advice lead to a healthy pair.
 * </ol>
 */
@Tag("slow")
@Tag("seeded")
class RandomWalkModelTest {
  private static final long FIRST = Long.getLong("picsou.first", 0);
  private static final int WALKS = Integer.getInteger("picsou.walks", 4_000);

  /** Later seeds that have found a bug. */
  private static final long[] FAILED_SEEDS = {4_813, 7_344, 9_646};

  private static final int MAX_EVENTS = 60;

  @Test
  void noWalkViolatesAnInvariant() {
    Set<Refusal> refusals = EnumSet.noneOf(Refusal.class);
    Map<String, Walk> shortest = new TreeMap<>();
    int rejoins = 0;
    for (long seed :
        LongStream.concat(LongStream.range(FIRST, FIRST + WALKS), LongStream.of(FAILED_SEEDS))
            .toArray()) {
      Walk walk = new Walk(seed, refusals);
      try {
        walk.run();
        rejoins += walk.world.rejoins;
      } catch (AssertionError | RuntimeException e) {
        String kind = e.toString().replaceAll(" \\d+ of \\S+", "");
        shortest.merge(
            kind, walk, (one, other) -> one.events.size() <= other.events.size() ? one : other);
      }
    }
    assertThat(shortest.entrySet().stream().map(each -> each.getKey() + "\n" + each.getValue()))
        .as("the shortest walk for each violation")
        .isEmpty();
    assertThat(rejoins).isGreaterThan(WALKS / 20);
    assertThat(refusals)
        .contains(
            Refusal.SPLIT_BRAIN,
            Refusal.RANGE_IS_PRIMARY,
            Refusal.SOURCE_DEMOTED,
            Refusal.SOURCE_OUTDATED,
            Refusal.TARGET_DIVERGED,
            Refusal.TARGET_INCOMPLETE);
  }

  private static final class Walk {
    private final long seed;
    private final Random random;
    private final Set<Refusal> refusals;
    private final WalkWorld world = new WalkWorld();
    private final List<String> prefixes;
    private final List<String> events = new ArrayList<>();
    private final List<WalkCluster> backups = new ArrayList<>();
    private final List<WalkCommand> running = new ArrayList<>();

    /** The mirror commands that have succeeded, and may be installed as services. */
    private final List<Arguments> services = new ArrayList<>();

    /** Of the services with consent, those whose source has recorded it. */
    private final List<Arguments> recorded = new ArrayList<>();

    Walk(long seed, Set<Refusal> refusals) {
      this.seed = seed;
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.refusals = refusals;
      this.prefixes =
          pick(List.of(List.of(""), List.of(""), WalkWorld.RANGES, List.of("", "x/", "y/")));
      boolean sameClusterIds = random.nextInt(4) == 0;
      for (String address : List.of("a", "b", "c")) {
        Access access =
            random.nextInt(5) > 0
                ? Access.WRITABLE
                : pick(List.of(Access.READ_ONLY, Access.HIDDEN));
        world.clusters.add(
            new WalkCluster(
                address, sameClusterIds ? "same" : address + 0, access, world.nextId()));
      }
      world.clusters.forEach(each -> each.reportsRaftIndex = random.nextInt(4) > 0);
    }

    private <T> T pick(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    private WalkCluster otherThan(WalkCluster cluster) {
      return pick(world.clusters.stream().filter(each -> !each.equals(cluster)).toList());
    }

    void run() {
      WalkCluster first = world.clusters.get(0);
      WalkWorld.KEYS.forEach(key -> world.write(first, key, false));
      for (WalkCluster standby : world.clusters.subList(1, 2 + random.nextInt(2))) {
        prefixes.forEach(prefix -> runAlone(mirror(first, standby, prefix, Consent.NONE)));
      }
      if (random.nextInt(4) == 0) {
        switchAndBeginReversal(first, world.clusters.get(1));
      }
      for (int left = random.nextInt(MAX_EVENTS); left > 0; left--) {
        event(pick(world.clusters));
      }
      recover();
    }

    /** Later events advance the mirror in the other direction, or kill it after any step. */
    private void switchAndBeginReversal(WalkCluster from, WalkCluster to) {
      for (String prefix : promotable(to)) {
        runAlone(new Arguments(from, to, prefix, new Request.Switch(), Set.of()));
        running.add(new WalkCommand(world, mirror(to, from, prefix, Consent.NONE)));
      }
    }

    private void event(WalkCluster cluster) {
      int choice = random.nextInt(20);
      if (!cluster.up) {
        events.add(cluster.address + " is back");
        cluster.up = true;
      } else if (choice < 5) {
        write(cluster);
      } else if (choice < 8) {
        disturb(cluster);
      } else if (choice < 10) {
        keepReplicating(cluster);
      } else if (choice < 13 && !running.isEmpty()) {
        advance(pick(running));
      } else if (choice < 14 && running.size() < 2) {
        running.add(new WalkCommand(world, command(cluster)));
      } else {
        Arguments arguments = command(cluster);
        WalkCommand command = runAlone(arguments);
        if (command != null && command.plan.obstacle() != null && random.nextBoolean()) {
          runAlone(advice(command));
        }
      }
    }

    private void write(WalkCluster cluster) {
      String key = pick(WalkWorld.KEYS);
      boolean standby = cluster.checkpoints.keySet().stream().anyMatch(key::startsWith);
      // Only a comparison finds a deletion in a standby, as docs/guides/mirror.md says.
      boolean deletion = !standby && random.nextInt(5) < 2;
      if (!standby || random.nextInt(5) == 0) {
        events.add(
            "a client %s %s in %s".formatted(deletion ? "deletes" : "puts", key, cluster.address));
        world.write(cluster, key, deletion);
      }
    }

    private void disturb(WalkCluster cluster) {
      int choice = random.nextInt(10);
      if (choice < 4) {
        events.add("backup %s of %s".formatted(backups.size(), cluster.address));
        backups.add(cluster.copy());
      } else if (choice == 4) {
        events.add(cluster.address + " is lost");
        cluster.up = false;
      } else if (choice == 5) {
        events.add(cluster.address + " is compacted");
        cluster.compact();
      } else if (choice == 6) {
        restore(
            cluster, new WalkCluster("", "", Access.WRITABLE, world.nextId()), "an empty backup");
      } else if (!backups.isEmpty()) {
        int index = random.nextInt(backups.size());
        restore(cluster, backups.get(index), "backup " + index);
      }
    }

    private void restore(WalkCluster cluster, WalkCluster backup, String name) {
      boolean bumped = random.nextInt(3) == 0;
      boolean newId = random.nextInt(3) == 0;
      events.add(
          "%s is restored from %s, bumped: %s, new ID: %s"
              .formatted(cluster.address, name, bumped, newId));
      cluster.load(backup);
      cluster.raftLog = world.nextId();
      if (bumped) {
        Revision last = cluster.now();
        cluster.history.add(new Revision(last.number() + 1_000, world.nextId(), last.keys()));
        cluster.compact();
      }
      if (newId) {
        cluster.clusterId = cluster.address + world.nextId();
      }
      if (!backup.address.equals(cluster.address) || !backup.clusterId.equals(cluster.clusterId)) {
        // No promotion has sent clients to this cluster.
        cluster.lineages.replaceAll((range, lineage) -> new Lineage(0, lineage.known()));
      }
      running.removeIf(each -> each.arguments.uses(cluster));
      // An epoch is safe for as long as the cluster that has recorded its use keeps its data.
      services.removeIf(each ->
          !each.consent().isEmpty()
              && cluster.equals(recorded.contains(each) ? each.source() : each.target()));
    }

    /**
     * A mirror that is already running copies more, and may be killed during a copy of all keys.
     */
    private void keepReplicating(WalkCluster target) {
      for (String prefix : List.copyOf(target.checkpoints.keySet())) {
        String address = target.checkpoints.get(prefix).address();
        for (WalkCluster source : world.clusters) {
          if (source.up
              && source.address.equals(address)
              && !target.observe(prefix, Access.WRITABLE).isRejoining()
              && !source.equals(target)) {
            int limit = 1 + random.nextInt(WalkWorld.KEYS.size());
            events.add(
                "the mirror of '%s' from %s to %s copies up to %s keys"
                    .formatted(prefix, address, target.address, limit));
            new WalkMirror(world, source, target, prefix).copy(limit);
          }
        }
      }
    }

    private void advance(WalkCommand command) {
      for (int left = 1 + random.nextInt(3); left > 0 && running.contains(command); left--) {
        events.add("a step of " + command.arguments);
        if (command.advance() != null || random.nextInt(8) == 0) {
          running.remove(command);
        }
      }
    }

    private static Arguments mirror(
        WalkCluster source, WalkCluster target, String prefix, Consent consent) {
      return new Arguments(
          source, target, prefix, new Request.Replicate(consent, Trigger.START, 0), Set.of());
    }

    private Arguments command(WalkCluster target) {
      int choice = random.nextInt(10);
      WalkCluster source = otherThan(target);
      List<String> ranges = promotable(target);
      if (choice < 2 && !services.isEmpty()) {
        return pick(services);
      }
      if (choice < 6 || ranges.isEmpty()) {
        return mirror(source, target, pick(prefixes), pick(List.of(Consent.NONE, Consent.REPLACE)));
      }
      Request request =
          choice < 8 ? new Request.Switch() : new Request.PromoteLost(random.nextInt(4) == 0);
      return new Arguments(source, target, pick(ranges), request, Set.of());
    }

    /** Returns the ranges that {@code picsou promote} finds. */
    private static List<String> promotable(WalkCluster cluster) {
      Set<String> ranges = new TreeSet<>(cluster.checkpoints.keySet());
      cluster.records.forEach((prefix, stored) -> {
        if (stored.record().scope().isSameAs(WalkCluster.scope(prefix))) {
          ranges.add(prefix);
        } else {
          WalkWorld.RANGES.stream()
              .filter(range -> stored.record().scope().overlaps(WalkCluster.scope(range)))
              .forEach(ranges::add);
        }
      });
      return List.copyOf(ranges);
    }

    /** Returns the command with the option that its refusal names. */
    private static Arguments advice(WalkCommand refused) {
      Arguments old = refused.arguments;
      long number =
          refused.observed.source().consentFor(refused.observed.target(), refused.plan.obstacle());
      Consent consent = ((Request.Replicate) old.request()).consent();
      return new Arguments(
          old.source(),
          old.target(),
          old.prefix(),
          new Request.Replicate(consent, Trigger.START, number),
          WalkWorld.promotions(old.target(), old.prefix()));
    }

    /**
     * Runs a command while nothing else happens. Returns it if it is refused, and otherwise null.
     */
    private WalkCommand runAlone(Arguments arguments) {
      events.add(arguments.toString());
      List<Long> revisions = revisions();
      String others = otherRanges(arguments);
      WalkCommand command = new WalkCommand(world, arguments);
      Outcome outcome = command.finish();
      events.set(events.size() - 1, arguments + ": " + outcome);
      require(others.equals(otherRanges(arguments)), "2: another range has changed");
      if (outcome == Outcome.SUCCEEDED) {
        checkGoal(command);
      } else if (outcome == Outcome.REFUSED) {
        refusals.add(command.plan.refusal());
        events.set(events.size() - 1, arguments + ": " + command.plan.refusal());
        require(revisions.equals(revisions()), "4: a refused command has changed something");
        return command;
      }
      return null;
    }

    private List<Long> revisions() {
      return world.clusters.stream().map(each -> each.now().number()).toList();
    }

    private String otherRanges(Arguments arguments) {
      StringBuilder text = new StringBuilder();
      for (String range : WalkWorld.RANGES) {
        if (!range.startsWith(arguments.prefix())) {
          for (WalkCluster each : world.clusters) {
            boolean promoted =
                each.recordsOf(range).stream()
                    .map(key -> each.records.get(key).record())
                    .anyMatch(record ->
                        record.isPromoted() && record.scope().contains(WalkCluster.scope(range)));
            text.append(each.content(range)).append(each.checkpoints.get(range)).append(promoted);
          }
        }
      }
      return text.toString();
    }

    private void checkGoal(WalkCommand command) {
      Arguments arguments = command.arguments;
      String prefix = arguments.prefix();
      ClusterState source = arguments.source().observe(prefix, Access.WRITABLE);
      ClusterState target = arguments.target().observe(prefix, Access.WRITABLE);
      boolean equal = arguments.source().content(prefix).equals(arguments.target().content(prefix));
      boolean writable = arguments.source().accessAsSource == Access.WRITABLE;
      if (arguments.request() instanceof Request.Replicate) {
        require(equal && target.follows(source), "3: a mirror succeeds without a standby");
        if (!services.contains(arguments)) {
          services.add(arguments);
          if (writable && source.checkpoint() == null) {
            recorded.add(arguments);
          }
        }
        return;
      }
      require(
          target.role() == Role.PRIMARY || source.isStandbyOf(target),
          "3: a promotion succeeds without a primary");
      if (arguments.request() instanceof Request.Switch && !command.plan.steps().isEmpty()) {
        require(equal, "3: a switch succeeds without all writes");
        Role before = command.observed.source().role();
        boolean resumed = command.observed.target().role() == Role.PROMOTING;
        require(
            !writable
                || source.follows(target)
                || (before == Role.STANDBY && (resumed || !command.hasLiveUpstream()))
                || (source.record() != null
                    && source.record().role() == Role.DEMOTED
                    && (before != Role.DEMOTED || resumed)),
            "3: a switch leaves two primaries");
      }
    }

    /** The last resort of docs/failover.md, for any two clusters. */
    private void recover() {
      running.clear();
      world.clusters.forEach(each -> each.up = true);
      WalkCluster primary = pick(world.clusters);
      WalkCluster standby = otherThan(primary);
      for (String prefix :
          promotable(primary).stream().sorted(Comparator.reverseOrder()).toList()) {
        runAlone(new Arguments(standby, primary, prefix, new Request.PromoteLost(true), Set.of()));
      }
      for (String prefix : prefixes.size() == 1 ? prefixes : WalkWorld.RANGES) {
        WalkCommand refused = runAlone(mirror(primary, standby, prefix, Consent.REPLACE));
        if (refused != null && refused.plan.obstacle() != null) {
          refused = runAlone(advice(refused));
        }
        require(
            refused == null && primary.content(prefix).equals(standby.content(prefix)),
            "5: no way to a healthy pair");
      }
    }

    @Override
    public String toString() {
      return "seed %s%n%s%n%s%n"
          .formatted(
              seed,
              String.join("\n", events),
              String.join("\n", world.clusters.stream().map(WalkCluster::toString).toList()));
    }
  }
}
