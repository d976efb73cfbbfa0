package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.rest.RestResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@link ConnectCluster} concludes from a 404, an empty response or none at all. */
class ConnectClusterTest {
  private static final String INFOS = "GET /connectors?expand=info";
  private static final String STATES = "GET /connectors?expand=status";
  private static final String SINK = "GET /connectors/sink";
  private static final String OFFSETS = "GET /connectors/sink/offsets";
  private static final RestResponse EMPTY = new RestResponse(200, "{}");
  private static final RestResponse UNKNOWN = new RestResponse(404, "{\"error_code\": 404}");
  private static final RestResponse BLOCKED = new RestResponse(404, "");
  private static final RestResponse EXISTS = new RestResponse(200, "{\"config\": {}}");
  private static final RestResponse NO_OFFSETS = new RestResponse(200, "{\"offsets\": []}");
  private static final RestResponse LISTED =
      new RestResponse(200, "{\"sink\": {\"status\": {\"tasks\": [{\"state\": \"RUNNING\"}]}}}");

  private final Map<String, Supplier<RestResponse>> responses = new HashMap<>();
  private final List<String> requests = new ArrayList<>();
  private final ConnectCluster workers =
      new ConnectCluster(
          new PairSide("a", Map.of("workers", "a0")),
          (request, limit) -> {
            requests.add(request.toString());
            return responses.getOrDefault(request.toString(), () -> UNKNOWN).get();
          });

  @BeforeEach
  void registerSink() {
    workers.watch(List.of("sink", "source"));
    respond(INFOS, LISTED);
    respond(STATES, LISTED);
    respond(SINK, EXISTS);
  }

  /** The last response is repeated. */
  private void respond(String request, RestResponse... sequence) {
    Deque<RestResponse> left = new ArrayDeque<>(List.of(sequence));
    responses.put(request, () -> left.size() > 1 ? left.remove() : left.element());
  }

  @Test
  void aListThatOmitsAnExistingConnectorIsRequestedAgain() throws InterruptedException {
    respond(INFOS, EMPTY, LISTED, EMPTY, LISTED);
    assertThat(workers.connectors()).containsOnlyKeys("sink");
    assertThat(workers.connectors()).containsOnlyKeys("sink");
  }

  @Test
  void theWaitForSuchAListIsBounded() {
    respond(INFOS, EMPTY);
    workers.limitTo(Duration.ofMillis(200));
    assertThatThrownBy(workers::connectors).isInstanceOf(RsmException.class);
  }

  @Test
  void anEmptyListOfStatesIsRequestedAgain() throws InterruptedException {
    respond(STATES, EMPTY, LISTED);
    assertThat(workers.connectors().get("sink").runsAllTasks()).isTrue();
  }

  @Test
  void anAbsenceIsConfirmedOnce() throws InterruptedException {
    workers.connectors();
    workers.connectors();
    assertThat(requests).containsOnlyOnce("GET /connectors/source").doesNotContain(SINK);
  }

  /** A rebalance or a silent broker delays such requests for minutes. */
  @Test
  void aPromotionThatFindsItsConnectorsAsksForNoSingleOne() throws InterruptedException {
    workers.expect(List.of("sink"));
    workers.connectors();
    assertThat(requests).containsOnly(INFOS, STATES);
  }

  @Test
  void aResumeIsRepeatedOnlyIfTheConnectorExists() throws InterruptedException {
    respond("PUT /connectors/sink/resume", UNKNOWN, EMPTY);
    workers.resume("sink");
    assertThatThrownBy(() -> workers.resume("source")).hasMessageContaining("refuse");
    assertThat(requests).containsOnlyOnce("PUT /connectors/source/resume");
  }

  @Test
  void aBlockedDeletionSucceedsOnlyIfNothingIsLeft() throws InterruptedException {
    respond("DELETE /connectors/sink", BLOCKED);
    respond("DELETE /connectors/source", BLOCKED);
    assertThatThrownBy(() -> workers.remove("sink")).hasMessageContaining("Check the path");
    workers.remove("source");

    respond("DELETE /connectors/sink/offsets", BLOCKED);
    respond(OFFSETS, new RestResponse(200, "{\"offsets\": [{\"offset\": {}}]}"), NO_OFFSETS);
    assertThatThrownBy(() -> workers.resetOffsets("sink")).hasMessageContaining("Check the path");
    workers.resetOffsets("sink");
  }

  @Test
  void aDeletionThatConnectHasCarriedOutAlreadySucceeds() throws InterruptedException {
    workers.remove("sink");
    assertThat(requests).containsExactly("DELETE /connectors/sink");
  }

  @Test
  void aResponseWithoutOffsetsDoesNotMeanThatThereAreNone() {
    respond(OFFSETS, EMPTY);
    assertThatThrownBy(() -> workers.offsets("sink")).hasMessageContaining("not Kafka Connect's");
  }

  @Test
  void oneUnansweredRequestForOffsetsIsNoFailedLogin() throws InterruptedException {
    responses.put(
        OFFSETS,
        () -> {
          respond(OFFSETS, NO_OFFSETS);
          throw new RsmException("no worker answers", true, null);
        });
    assertThat(workers.failsToReadOffsets("sink")).isFalse();
  }
}
