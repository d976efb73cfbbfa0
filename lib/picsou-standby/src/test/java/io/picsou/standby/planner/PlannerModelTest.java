package io.picsou.standby.planner;

import static io.picsou.standby.planner.ModelCommand.require;
import static io.picsou.standby.planner.ModelPair.SCOPE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.standby.planner.ModelCommand.Outcome;
import io.picsou.standby.planner.ModelPair.Link;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Explores every sequence of events up to a length, breadth first, from an empty pair, a healthy
 * pair, a pair of a release without role records, and a pair after each kind of failover. An event
 * is any command on either side, complete or interrupted after any step; a client write; a lost or
 * returning cluster or Connect cluster; a compaction; a wiped or restored primary or standby;
 * entries that reach a topic, or are applied from it; stopped, removed or refused connectors; or a
 * second pair. {@code -Dpicsou.depth} sets the length. The invariants are:
 *
 * <ol>
 *   <li>Every acknowledged write is in a cluster or a rescue file, unless a client replaced it.
 *   <li>Keys outside the scope never change.
 *   <li>Success means that the command's goal holds.
 *   <li>A refused command has changed nothing.
 *   <li>From every state, documented commands lead to a healthy pair.
 *   <li>A sink either counts the entries of its own link, or fails.
 * </ol>
 */
@Tag("slow")
@Tag("ci")
class PlannerModelTest {
  private static final int DEPTH = Integer.getInteger("picsou.depth", 3);
  private static final Request START = replicate(Consent.NONE, 0);
  private static final Request REPLACE = replicate(Consent.REPLACE, 0);
  private static final Request NEW_COPY =
      new Request.Replicate(Consent.REPLACE, Trigger.NEW_COPY, 0);
  private static final Request LOST = new Request.PromoteLost(false);
  private static final Request LOST_INCOMPLETE = new Request.PromoteLost(true);

  private final Set<Long> seen = new HashSet<>();
  private List<Node> next = new ArrayList<>();

  /** A state, and the events that lead to it. */
  private record Node(ModelPair pair, Node parent, String event) {
    String history() {
      return (parent == null ? "" : parent.history() + "\n") + event;
    }
  }

  private static Request replicate(Consent consent, long discardedEpoch) {
    return new Request.Replicate(consent, Trigger.START, discardedEpoch);
  }

  @ParameterizedTest(name = "connectors: {0}")
  @ValueSource(booleans = {false, true})
  void noSequenceOfEventsViolatesAnInvariant(boolean connectors) {
    explore(connectors, ModelPair.OldRule.NONE);
    System.out.printf(Locale.ROOT, "%,d states within %d events%n", seen.size(), DEPTH);
    assertThat(seen).hasSizeGreaterThan(1_000);
  }

  @Test
  void findsTheSinkThatStandsStillOnARestoredStandby() {
    assertThatThrownBy(() -> explore(true, ModelPair.OldRule.SINK_TRUSTS_ANY_CHECKPOINT))
        .hasMessageContainingAll("checkpoint of another link", "b is restored from its backup");
  }

  @Test
  void findsTheWritesThatAWipedPrimaryLeavesInATopic() {
    assertThatThrownBy(() -> explore(true, ModelPair.OldRule.PLANNER_IGNORES_TOPICS))
        .hasMessageContainingAll("received entries are dropped", "a is wiped");
  }

  @ParameterizedTest(name = "connectors: {0}")
  @ValueSource(booleans = {false, true})
  void theOldPrimaryCanBePromotedAtEachStepOfTheReversal(boolean connectors) {
    ModelPair empty = new ModelPair(connectors);
    empty.put(0, "in/1");
    ModelPair pair = after(after(empty, 0, START), 0, new Request.Switch());
    pair.put(1, "in/1");
    List<ModelPair> interrupted = statesOfRejoin(pair);
    assertThat(interrupted).anyMatch(each -> each.observe(0, SCOPE).isRejoining());
    for (ModelPair each : interrupted) {
      statesOfRejoin(each.copy());
      ModelPair compacted = each.copy();
      compacted.sides[1].atPromotion = null;
      assertThat(isHealthy(after(compacted, 1, START), 1)).isTrue();
      each.sides[1].up = false;
      each.sides[1].workersUp = false;
      assertThat(after(each, 1, LOST).sides[0].servesClients).isTrue();
    }
  }

  /** Reverses replication without a new copy, and returns the state before each step. */
  private static List<ModelPair> statesOfRejoin(ModelPair pair) {
    List<ModelPair> states = new ArrayList<>();
    new ModelCommand(pair, 1, START, SCOPE, true)
        .run((step, command) -> {
          assertThat(step).isNotInstanceOf(Step.Seed.class);
          states.add(pair.copy());
        });
    assertThat(isHealthy(pair, 1)).isTrue();
    return states;
  }

  private void explore(boolean connectors, ModelPair.OldRule oldRule) {
    addInitialStates(connectors, oldRule);
    for (int depth = 0; depth < DEPTH; depth++) {
      List<Node> level = next;
      next = new ArrayList<>();
      level.forEach(this::expand);
    }
  }

  private void addInitialStates(boolean connectors, ModelPair.OldRule oldRule) {
    ModelPair empty = new ModelPair(connectors);
    empty.oldRule = oldRule;
    List.of("in/1", "in/2", "out").forEach(key -> empty.put(0, key));
    add(null, "a has keys, b is empty", empty);

    ModelPair healthy = after(empty, 0, START);
    add(null, "b is a standby of a", healthy);

    ModelPair released = healthy.copy();
    released.sides[0].record = null;
    released.sides[1].record = null;
    released.sides[1].recordsLink = false;
    add(null, "b is a standby of a, without role records", released);

    add(
        null,
        "clients have switched to b",
        after(after(healthy, 0, new Request.Switch()), 1, START));

    ModelPair switched = after(healthy, 0, new Request.Switch());
    switched.put(1, "in/1");
    add(null, "a is demoted, and b has a write", switched);
    ModelPair relinked = after(healthy, 0, NEW_COPY);
    relinked.backup = healthy.sides[1];
    relinked.put(0, "in/a");
    relinked.receive(0);
    add(null, "b has a backup from before its last copy, and a write is on its way", relinked);
    ModelPair disaster = healthy.copy();
    disaster.put(0, "in/a");
    disaster.sides[0].up = false;
    disaster = after(disaster, 0, LOST);
    disaster.sides[0].up = true;
    disaster.put(1, "in/1");
    add(null, "a was lost and is back, b was promoted and has a write", disaster);
  }

  private static ModelPair after(ModelPair before, int from, Request request) {
    ModelPair pair = before.copy();
    assertThat(run(pair, from, request)).isEqualTo(Outcome.SUCCEEDED);
    return pair;
  }

  private static Outcome run(ModelPair pair, int from, Request request) {
    return new ModelCommand(pair, from, request, SCOPE, true).run((step, command) -> {});
  }

  private void expand(Node node) {
    for (int side = 0; side < 2; side++) {
      expandEnvironment(node, side);
      expandCommands(node, side);
    }
    if (node.pair().backup != null && node.pair().sides[1].checkpoint != null) {
      event(node, "b is restored from its backup", ModelPair::restoreStandby);
    }
    if (node.pair().connectors) {
      event(node, "workers refuse the settings", pair -> pair.invalidSettings = true);
      if (node.pair().links[0].equals(Link.NONE) && node.pair().links[1].equals(Link.NONE)) {
        event(node, "a second pair takes the names", pair -> pair.secondPair = true);
      }
    }
  }

  private void expandEnvironment(Node node, int side) {
    ModelCluster cluster = node.pair().sides[side];
    String name = cluster.name;
    event(node, "etcd " + name + " goes down or up", pair -> pair.sides[side].up ^= true);
    if (cluster.up) {
      event(node, "a client overwrites a key in " + name, pair -> pair.put(side, "in/1"));
      event(node, "a client adds a key to " + name, pair -> pair.put(side, "in/" + name));
      event(node, name + " is wiped", pair -> pair.wipe(side));
      event(node, name + " is compacted", pair -> pair.sides[side].atPromotion = null);
    }
    if (!node.pair().connectors) {
      return;
    }
    event(node, "workers " + name + " go down or up", pair -> pair.sides[side].workersUp ^= true);
    event(node, "connectors stop", pair -> pair.links[side] = pair.links[side].running(false));
    event(node, "connectors are removed", pair -> pair.links[side] = Link.NONE);
    if (node.pair().links[side].running()) {
      Link link = node.pair().links[side];
      event(
          node,
          "Kafka is rebuilt at " + name,
          pair -> pair.links[side] = new Link(link.id(), false, true, false, link.received()));
      event(
          node,
          "Kafka is rebuilt at the standby of " + name,
          pair -> pair.links[side] = new Link(link.id(), true, false, false, null));
      event(node, "entries of " + name + " are received", pair -> pair.receive(side));
      event(node, "entries of " + name + " are applied", pair -> pair.applyReceived(side));
      if (cluster.up && node.pair().workersUp()) {
        event(node, name + " is restored", pair -> pair.restore(side));
      }
    }
  }

  private void expandCommands(Node node, int from) {
    ModelPair pair = node.pair();
    ModelCluster target = pair.sides[1 - from];
    List<Request> requests = new ArrayList<>(List.of(START, pair.connectors ? NEW_COPY : REPLACE));
    if (pair.observe(1 - from, SCOPE).isPromoted()) {
      requests.add(replicate(Consent.NONE, target.record.epoch()));
    }
    if (pair.connectors && pair.observe(from, SCOPE).role() == Role.PRIMARY) {
      requests.add(replicate(Consent.LOST, 0));
    }
    requests.forEach(request -> command(node, from, request, SCOPE, true));
    if (pair.connectors) {
      command(node, from, new Request.PromoteLost(false, /* skipsDrain= */ true), SCOPE, true);
    }
    for (Request request : List.of(new Request.Switch(), LOST, LOST_INCOMPLETE)) {
      command(node, from, request, SCOPE, true);
      if (pair.connectors) {
        command(node, from, request, SCOPE, false);
      }
    }
    boolean wayBack =
        pair.sides[from].servesClients
            && !pair.sides[from].record.upstream().clusterId().isEmpty()
            && target.checkpoint == null
            && target.keys.containsKey("out");
    if (wayBack) {
      // The operator forgets the prefix on the way back.
      command(node, from, REPLACE, "", true);
    }
  }

  private void command(Node node, int from, Request request, String prefix, boolean managed) {
    String event =
        "%s from side %s, prefix '%s', managed %s".formatted(request, from, prefix, managed);
    for (int racingClient = -1; racingClient < 2; racingClient++) {
      int writer = racingClient;
      boolean[] raced = {false};
      ModelPair pair = node.pair().copy();
      ModelCommand.Observer observer =
          (step, command) -> {
            if (writer < 0) {
              interrupt(node, event + ", killed before " + step, step, command, from);
            }
            if (step instanceof Step.Seed
                || step instanceof Step.Rejoin
                || step instanceof Step.Fence) {
              raced[0] = true;
              if (writer >= 0 && pair.sides[writer].up) {
                pair.put(writer, "in/1");
              }
            }
          };
      String name = writer < 0 ? event : event + ", while a client writes to side " + writer;
      checked(
          new Node(pair, node, name),
          () -> {
            Outcome outcome = new ModelCommand(pair, from, request, prefix, managed).run(observer);
            if (outcome == Outcome.SUCCEEDED) {
              checkGoal(node.pair(), pair, from, request);
            }
          });
      add(node, name, pair);
      if (!raced[0]) {
        return;
      }
    }
  }

  private void interrupt(Node node, String event, Step step, ModelCommand command, int from) {
    add(node, event, command.pair().copy());
    if (step instanceof Step.AwaitCopy) {
      ModelPair pair = command.pair().copy();
      new ModelCommand(pair, from, START, SCOPE, true).copyFirstKey();
      add(node, event + ", in the middle of the copy", pair);
    }
  }

  private static void checkGoal(ModelPair before, ModelPair pair, int from, Request request) {
    ModelCluster source = pair.sides[from];
    ModelCluster target = pair.sides[1 - from];
    if (request instanceof Request.Replicate) {
      require(isHealthy(pair, from), "3: start succeeds, but the pair is not healthy");
      return;
    }
    boolean feedsSource = source.checkpoint != null && target.checkpoint == null;
    Role role = pair.observe(1 - from, SCOPE).role();
    require(role == Role.PRIMARY || feedsSource, "3: promotion succeeds without a primary");
    if (request instanceof Request.Switch && !feedsSource) {
      List<String> missing = new ArrayList<>(before.sides[from].content(SCOPE).values());
      missing.retainAll(pair.promised);
      missing.removeAll(target.content(SCOPE).values());
      require(missing.isEmpty(), "3: a switch succeeds without " + missing);
    }
  }

  private static boolean isHealthy(ModelPair pair, int from) {
    ModelCluster source = pair.sides[from];
    ModelCluster target = pair.sides[1 - from];
    return source.content(SCOPE).equals(target.content(SCOPE))
        && target.checkpoint != null
        && target.record.role() == Role.STANDBY
        && target.record.pair().equals(source.record.pair())
        && target.record.epoch() == source.record.epoch()
        && (!pair.connectors || pair.links[from].running());
  }

  private void event(Node node, String name, Consumer<ModelPair> change) {
    ModelPair pair = node.pair().copy();
    checked(new Node(pair, node, name), () -> change.accept(pair));
    add(node, name, pair);
  }

  private void add(Node parent, String event, ModelPair pair) {
    if (!seen.add(Hashing.farmHashFingerprint64().hashString(pair.toString(), UTF_8).asLong())) {
      return;
    }
    Node node = new Node(pair, parent, event);
    checked(
        node,
        () -> {
          checkWrites(pair);
          if (parent != null && !event.endsWith("is wiped")) {
            require(outsideScope(pair).equals(outsideScope(parent.pair())), "2: outside the scope");
          }
          require(canRecover(pair, 0) || canRecover(pair, 1), "5: no way to a healthy pair");
        });
    next.add(node);
  }

  private static void checkWrites(ModelPair pair) {
    require(pair.values().containsAll(pair.promised), "1: an acknowledged write is lost");
  }

  private static List<Map<String, String>> outsideScope(ModelPair pair) {
    return List.of(pair.sides[0].content("out"), pair.sides[1].content("out"));
  }

  /** The last resort of docs/failover.md: promote one side, and replace the other. */
  private static boolean canRecover(ModelPair before, int primary) {
    ModelPair pair = before.copy();
    pair.invalidSettings = false;
    pair.secondPair = false;
    for (ModelCluster each : pair.sides) {
      each.up = true;
      each.workersUp = true;
    }
    new ModelCommand(pair, 1 - primary, LOST_INCOMPLETE, SCOPE, false).run((step, command) -> {});
    long epoch = pair.observe(1 - primary, SCOPE).epoch();
    pair.sides[1 - primary].servesClients = false;
    Outcome outcome =
        run(pair, primary, new Request.Replicate(Consent.REPLACE, Trigger.NEW_COPY, epoch));
    checkWrites(pair);
    return outcome == Outcome.SUCCEEDED && isHealthy(pair, primary);
  }

  private static void checked(Node node, Runnable check) {
    try {
      check.run();
    } catch (AssertionError | RuntimeException e) {
      if (String.valueOf(e.getMessage()).contains("\nEvents:\n")) {
        throw e;
      }
      throw new AssertionError(
          "%s\nEvents:\n%s\nState:\n%s".formatted(e, node.history(), node.pair()), e);
    }
  }
}
