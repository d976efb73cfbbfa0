package io.picsou.standby.pair.check;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.PairLink.COMPRESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.local.LocalPorts;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which defaults the connectors of side a get, from what its workers and its registered source
 * show.
 */
class TuningTest {
  private static final String TIMEOUT = "consumer.override.request.timeout.ms";
  private static final String WAIT = "consumer.override.fetch.max.wait.ms";
  private static final String LOGIN = "consumer.override.sasl.jaas.config";
  private static final PairLink LINK = Links.with("");

  private final ConnectCluster workers =
      new ConnectCluster(LINK.from(), (request, limit) -> answer(request));
  private final Precedents precedents = new Precedents();
  private Map<String, ?> registered = Map.of();
  private String forbidden = "nothing";
  private int validationStatus = 200;
  private JsonNode changed = new ObjectMapper().createObjectNode();
  private Predicate<JsonNode> readsOffsets = config -> true;

  private RestResponse answer(Request request) {
    if (request.path().endsWith("/config")) {
      changed = request.body();
    }
    if (!request.path().endsWith("/validate")) {
      return response(
          request.path().endsWith("/offsets") && !readsOffsets.test(changed) ? 500 : 200,
          registered);
    }
    List<String> errors = request.body().has(forbidden) ? List.of("forbidden") : List.of();
    return response(
        validationStatus,
        Map.of("configs", List.of(Map.of("value", Map.of("name", forbidden, "errors", errors)))));
  }

  private static RestResponse response(int status, Object body) {
    return new RestResponse(status, new ObjectMapper().valueToTree(body).toString());
  }

  private RegisteredConnector register(Map<String, String> settings, String trace)
      throws InterruptedException {
    Object task = Map.of("state", trace.isEmpty() ? "RUNNING" : "FAILED", "trace", trace);
    registered =
        Map.of(
            LINK.name(READER),
            Map.of("info", Map.of("config", settings), "status", Map.of("tasks", List.of(task))));
    return workers.connectors().get(LINK.name(READER));
  }

  private Map<String, String> settings(PairLink link, ConnectorRole role)
      throws InterruptedException {
    return AcceptedSettings.negotiate(workers, link, role, precedents).settings();
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "UNKNOWN_SERVER_ERROR",
        "UNSUPPORTED_COMPRESSION_TYPE",
        "UNSUPPORTED_FOR_MESSAGE_FORMAT"
      })
  void compressionThatTheBrokersRejectIsWithdrawnForGood(Errors error) throws InterruptedException {
    List<Finding> warnings = new ArrayList<>();
    RegisteredConnector failed = register(settings(LINK, READER), error.message());
    Map<String, String> fallback =
        Tuning.fallBack(LINK, READER, failed, warnings::add).orElseThrow();

    assertThat(fallback)
        .doesNotContainKey(COMPRESSION)
        .containsEntry("command.rejected.defaults", COMPRESSION);
    assertThat(settings(LINK, READER)).as("after an interruption").isEqualTo(fallback);
    assertThat(Tuning.fallBack(LINK, READER, register(fallback, error.message()), warnings::add))
        .isEmpty();
    register(fallback, "");
    assertThat(settings(LINK, READER)).isEqualTo(fallback);

    PairLink explicit = Links.with(COMPRESSION + "=zstd");
    assertThat(settings(explicit, READER)).isEqualTo(failed.settings());
    assertThat(Tuning.fallBack(explicit, READER, failed, warnings::add)).isEmpty();
    assertThat(warnings).singleElement().asString().contains("zstd");
  }

  @Test
  void otherFailuresChangeNothing() throws InterruptedException {
    RegisteredConnector failed =
        register(settings(LINK, READER), Errors.MESSAGE_TOO_LARGE.message());
    assertThat(settings(LINK, READER)).isEqualTo(failed.settings());
  }

  /** The client fails before it connects. */
  @Test
  void aTimeoutThatKafkasClientRefusesIsWithdrawn() throws InterruptedException {
    Map<String, Object> client =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + LocalPorts.next(),
            "request.timeout.ms",
            10_000,
            "default.api.timeout.ms",
            5_000);
    register(
        settings(LINK, READER),
        catchThrowable(() -> Admin.create(client).close()).getCause().getMessage());
    assertThat(settings(LINK, READER))
        .containsKey(COMPRESSION)
        .doesNotContainKey("admin.override.request.timeout.ms");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailoverKeepsTheTuningOfEachSide(boolean isTuned) throws InterruptedException {
    precedents.keep(
        LINK,
        Map.of(READER, register(isTuned ? settings(LINK, READER) : LINK.settings(READER), "")));
    assertThat(settings(LINK, READER).containsKey(COMPRESSION)).isEqualTo(isTuned);
    registered = Map.of();
    Map<String, String> reverse =
        settings(PairLink.withNewId(LINK.pair(), LINK.to(), LINK.from(), false), RECEIVER);
    assertThat(List.of(COMPRESSION, TIMEOUT)).allMatch(key -> reverse.containsKey(key) == isTuned);
  }

  @Test
  void withoutValidationOnlyWhatIsInUseIsSet() throws InterruptedException {
    Map<String, String> tuned = settings(LINK, READER);
    validationStatus = 404;
    assertThat(settings(LINK, READER)).isEqualTo(LINK.settings(READER));
    register(tuned, "");
    assertThat(settings(LINK, READER)).isEqualTo(tuned);
  }

  @Test
  void withoutValidationTheQuorumOfOneStaysUnlessTheLinkBecomesByzantine()
      throws InterruptedException {
    Map<String, String> tuned = settings(LINK, SENDER);
    registered = Map.of(LINK.name(SENDER), Map.of("info", Map.of("config", tuned)));
    validationStatus = 404;
    assertThat(settings(LINK, SENDER)).isEqualTo(tuned).containsKey(PairLink.ACK_QUORUM);
    assertThat(settings(Links.with("picsou.sending.r=1"), SENDER))
        .doesNotContainKey(PairLink.ACK_QUORUM);
  }

  @Test
  void theConsumersTimeoutNeedsAShortWait() throws InterruptedException {
    assertThat(settings(LINK, SENDER)).containsEntry(TIMEOUT, "10000").containsEntry(WAIT, "500");
    assertThat(settings(Links.with(WAIT + "=100"), SENDER)).containsKey(TIMEOUT);
    assertThat(settings(Links.with(WAIT + "=15000"), SENDER)).doesNotContainKey(TIMEOUT);
    assertThat(settings(Links.with(WAIT + "="), SENDER)).doesNotContainKey(TIMEOUT);
    forbidden = WAIT;
    assertThat(settings(LINK, SENDER))
        .doesNotContainKeys(TIMEOUT, WAIT)
        .containsKey(PairLink.ACK_QUORUM);
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, false",
    "true, false, false",
    "false, true, true",
    "false, false, false"
  })
  void aSourceGetsTheConsumersLoginOnlyIfThatHelps(
      boolean worksWithout, boolean worksWith, boolean getsIt) throws InterruptedException {
    PairLink link = Links.with(LOGIN + "=own consumer.override.group.id=sinks");
    readsOffsets = config -> config.has(LOGIN) ? worksWith : worksWithout;
    assertThat(OffsetsLogin.switchIfNeeded(workers, link, READER, settings(link, READER)))
        .isEqualTo(getsIt);
    assertThat(changed.has(LOGIN)).isEqualTo(getsIt);
    assertThat(changed.has("consumer.override.group.id")).isFalse();
  }

  @Test
  void aSourceThatHasTheLoginFollowsTheFile() throws InterruptedException {
    register(Map.of(LOGIN, "old"), "");
    assertThat(settings(Links.with(LOGIN + "=new"), READER)).containsEntry(LOGIN, "new");
  }

  @ParameterizedTest
  @CsvSource({
    "admin, default.api, 10000, 200, true",
    "admin, default.api, 9999, 200, false",
    "producer, delivery, 10004, 200, false",
    "producer, delivery, 20000, 404, true"
  })
  void theRequestTimeoutFitsTheLimitsOfTheFile(
      String client, String limit, int millis, int status, boolean isSet)
      throws InterruptedException {
    validationStatus = status;
    PairLink link = Links.with("%s.override.%s.timeout.ms=%s".formatted(client, limit, millis));
    assertThat(settings(link, READER).containsKey(client + ".override.request.timeout.ms"))
        .isEqualTo(isSet);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, true", "-1, false", "all, false"})
  void warnsOfAcknowledgmentsByOneBroker(String acks, boolean warns) throws InterruptedException {
    PairLink link = Links.with("producer.override.acks=" + acks);
    String findings =
        AcceptedSettings.negotiate(workers, link, READER).findings(link, READER).toString();
    assertThat(findings.contains("can lose acknowledged entries")).isEqualTo(warns);
  }

  @Test
  void aWorkerThatHasLostZstdIsRecognized() throws InterruptedException {
    RegisteredConnector failed =
        register(
            settings(LINK, READER),
            "java.lang.NoClassDefFoundError: Could not initialize class com.github.luben.zstd.ZstdOutputStreamNoFinalizer");
    assertThat(failed.lacksZstd()).isTrue();
    assertThat(settings(LINK, READER)).doesNotContainKey(COMPRESSION);
  }
}
