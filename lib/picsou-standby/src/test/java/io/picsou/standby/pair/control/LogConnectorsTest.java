package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.Time;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RestResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts and removes a link of log files at a model of Connect. */
class LogConnectorsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String READER = "a-to-b-reader";

  private final Map<String, Map<String, String>> connectors = new TreeMap<>();
  private final Set<String> running = new HashSet<>();

  /** The link that the offsets of each connector record. */
  private final Map<String, String> offsets = new HashMap<>();

  private final List<String> output = new ArrayList<>();

  /** After this many further changes, the command is killed. It is not if this is negative. */
  private int changesLeft = -1;

  @Test
  void onlyARemovalEndsALinkHoweverCommandsAreInterrupted() throws InterruptedException {
    Random random = new Random(1);
    for (int step = 0; step < 400; step++) {
      String recorded = offsets.get(READER);
      int action = random.nextInt(4);
      changesLeft = random.nextBoolean() ? 1 + random.nextInt(12) : -1;
      try {
        switch (action) {
          case 0 -> connectors.keySet().removeIf(name -> random.nextBoolean());
          case 1 -> remove();
          default -> {
            start("");
            assertThat(running).hasSize(4);
            assertThat(connectors.values())
                .map(settings -> settings.get(PairLink.OWNER))
                .containsOnly(offsets.get(READER));
          }
        }
      } catch (CancellationException e) {
        output.add("killed");
      }
      running.retainAll(connectors.keySet());
      if (action != 1 && recorded != null) {
        assertThat(offsets).as("step %s", step).containsEntry(READER, recorded);
      }
    }
    assertThat(output).contains("killed").anyMatch(line -> line.startsWith("Continuing the link"));
  }

  @Test
  void aRemovalDeletesTheOffsetsAndListsWhatRemains() throws InterruptedException {
    start("");
    String first = offsets.get(READER);

    remove();

    assertThat(connectors).isEmpty();
    assertThat(offsets).isEmpty();
    assertThat(String.join("\n", output))
        .contains("the topic " + first + "-sent", first + "-received", "the copy /copy/{replica}");
    start("");
    assertThat(offsets.get(READER)).isNotEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a.log.path=/other | cannot change file.path",
        "a.log.path=/other b.copy.path=/other/{replica} | for other files",
        "b.rsm.replicas=2 | cannot change rsm.replicas",
        "b.file.segment.bytes=1000 | cannot change file.segment.bytes",
        "a.file.rotated.pattern= | cannot change file.rotated.pattern",
        "b.topic.received=other | cannot change topic",
        "b.picsou.listen=0.0.0.0:7100-7109 b.picsou.receiving.places=b:7200-7209 | other ports"
      })
  void aChangeThatWouldStallTheLinkIsRefusedBeforeAnyOther(String lines, String message)
      throws InterruptedException {
    start("");
    connectors.remove(lines.contains("topic") ? "a-to-b-writer" : "no connector");
    Map<String, Map<String, String>> before = new TreeMap<>(connectors);

    assertThatThrownBy(() -> start(lines))
        .isInstanceOf(RsmException.class)
        .hasMessageContaining(message);
    assertThat(connectors).isEqualTo(before);
  }

  @Test
  void aFileForAThirdSiteDoesNotTakeOverTheSender() throws InterruptedException {
    start("");
    connectors.keySet().removeAll(Set.of("a-to-b-receiver", "a-to-b-writer"));

    assertThatThrownBy(() -> start("b.workers=c")).hasMessageContaining("For a second link");
  }

  @Test
  void aLinkThatWasRemovedOnlyAtItsLogIsNotContinued() throws InterruptedException {
    start("");
    connectors.keySet().removeAll(Set.of(READER, "a-to-b-sender"));
    running.retainAll(connectors.keySet());
    offsets.remove(READER);

    assertThatThrownBy(() -> start("")).hasMessageContaining("--remove");
    assertThat(connectors).doesNotContainKey(READER);
  }

  @Test
  void portsThatMayBeMappedDoNotMoveByDefault() throws InterruptedException {
    String places = "b.picsou.receiving.places=b:17100-17109";
    start(places + " b.picsou.listen=0.0.0.0:7100-7109");

    assertThatThrownBy(() -> start(places))
        .hasMessageContaining("set b.picsou.listen=0.0.0.0:7100-7109");
  }

  @Test
  void aNewPortIsOneChange() throws InterruptedException {
    start("");

    start("b.picsou.receiving.places=b:7200-7209");

    assertThat(connectors.get("a-to-b-receiver"))
        .containsEntry(PairLink.LISTEN, "0.0.0.0:7200-7209");
  }

  @Test
  void onlyAChangeOfItsSettingsGivesAConnectorTheNextRevision() throws InterruptedException {
    start("");
    start("b.file.permissions=640");
    start("b.file.permissions=644");
    start("b.file.permissions=644");

    assertThat(connectors.get("a-to-b-writer")).containsEntry("command.revision", "2");
    assertThat(connectors.get(READER)).doesNotContainKey("command.revision");
  }

  @Test
  void theSinksWaitForMissingEntries() throws InterruptedException {
    start("");
    connectors.get("a-to-b-writer").remove("on.missing.entries");

    start("");

    assertThat(connectors.get("a-to-b-sender")).containsEntry("on.missing.entries", "wait");
    assertThat(connectors.get("a-to-b-writer")).containsEntry("on.missing.entries", "wait");
  }

  @Test
  void connectorsThatWereRegisteredByHandAreLeftAlone() {
    connectors.put(READER, Map.of("file.path", "/log/{replica}"));

    assertThatThrownBy(() -> start("")).hasMessageContaining("by hand");
    assertThatThrownBy(this::remove).hasMessageContaining("by hand");
    assertThat(connectors).containsOnlyKeys(READER);
  }

  private void start(String lines) throws InterruptedException {
    Pair pair = pair(lines);
    try (PairSession session = open(pair)) {
      new LogConnectors(session, new LogAndCopy(pair))
          .start(/* dryRun= */ false, /* validates= */ false);
    }
  }

  private void remove() throws InterruptedException {
    try (PairSession session = open(pair(""))) {
      Removal removal = new Removal(session);
      for (PairConnectors side :
          new LogConnectors(session, new LogAndCopy(pair(""))).find(new ArrayList<>())) {
        removal.remove(side);
      }
      removal.listLeftovers();
    }
  }

  private static Pair pair(String lines) {
    String all =
        "a.log.path=/log/{replica} a.file.rotated.pattern=/log/{replica}* b.copy.path=/copy/{replica} ";
    List<PairSide> sides = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      Map<String, String> own = new HashMap<>(Map.of("workers", name, "rsm.replicas", "3"));
      for (String line : (all + lines).split(" ", -1)) {
        if (line.startsWith(name + ".")) {
          own.put(line.substring(2, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
      }
      sides.add(new PairSide(name, own));
    }
    return new Pair("pair", sides, Map.of("picsou.security.protocol", "PLAINTEXT"));
  }

  private PairSession open(Pair pair) {
    return new PairSession(
        pair,
        side -> new ConnectCluster(side, (request, limit) -> answer(request)),
        new ProgressOutput(output::add, Time.SYSTEM),
        Duration.ZERO,
        null);
  }

  private RestResponse answer(Request request) {
    String[] path = (request.path() + "//").split("/", -1);
    if (request.path().startsWith("/connectors?")) {
      return ok(list());
    }
    if (path[1].equals("connector-plugins") || path[3].equals("restart")) {
      return ok(Map.of());
    }
    String name = path[2].isEmpty() ? request.body().path("name").asText() : path[2];
    if (!path[2].isEmpty() && !connectors.containsKey(name)) {
      return new RestResponse(404, "{\"error_code\": 404}");
    }
    if (request.method().equals("GET")) {
      List<Object> stored =
          offsets.containsKey(name)
              ? List.of(Map.of("offset", Map.of("seq", 1, "link", offsets.get(name))))
              : List.of();
      return ok(Map.of("config", connectors.get(name), "offsets", stored));
    }
    change(name, path[3].isEmpty() ? request.method() : path[3], request.body());
    if (--changesLeft == 0) {
      throw new CancellationException();
    }
    return ok(Map.of());
  }

  private void change(String name, String operation, JsonNode body) {
    TypeReference<Map<String, String>> settings = new TypeReference<>() {};
    switch (operation) {
      case "POST" -> connectors.put(name, JSON.convertValue(body.get("config"), settings));
      case "config" -> connectors.put(name, JSON.convertValue(body, settings));
      case "stop" -> running.remove(name);
      case "resume" -> running.add(name);
      case "DELETE" -> connectors.remove(name);
      case "offsets" -> {
        assertThat(running).doesNotContain(name);
        offsets.remove(name);
      }
      default -> throw new AssertionError(operation);
    }
    running.retainAll(connectors.keySet());
    running.forEach(each -> offsets.put(each, connectors.get(each).get(PairLink.OWNER)));
  }

  private Map<String, Object> list() {
    Map<String, Object> all = new TreeMap<>();
    connectors.forEach((name, settings) -> {
      Map<String, String> state = Map.of("state", running.contains(name) ? "RUNNING" : "STOPPED");
      List<Object> tasks = running.contains(name) ? List.of(state) : List.of();
      all.put(
          name,
          Map.of(
              "info", Map.of("config", settings),
              "status", Map.of("connector", state, "tasks", tasks)));
    });
    return all;
  }

  private static RestResponse ok(Object body) {
    return new RestResponse(200, JSON.valueToTree(body).toString());
  }
}
