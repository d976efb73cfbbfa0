package io.picsou.standby.pair.check;

import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.picsou.common.local.LocalPorts;
import io.picsou.standby.pair.check.TopicDryRun.Outcome;
import io.picsou.standby.pair.model.PairLink;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicReplicationTest {
  private static final String MINIMUM = "min.insync.replicas";
  private final Map<String, String> brokerDefaults =
      new HashMap<>(
          Map.of(
              MINIMUM,
              "1",
              "cleanup.policy",
              "delete",
              "retention.ms",
              "604800000",
              "max.message.bytes",
              "1048588"));
  private int brokers = 3;
  private int defaultFactor = 1;
  private boolean mayDescribe = true;
  private Predicate<NewTopic> policy = topic -> true;

  private Outcome create(NewTopic topic) {
    int factor = topic.replicationFactor() < 0 ? defaultFactor : topic.replicationFactor();
    if (factor > brokers || !policy.test(topic)) {
      return new Outcome("forbidden", -1, Map.of());
    }
    Map<String, String> config = new HashMap<>(mayDescribe ? brokerDefaults : Map.of());
    config.putAll(topic.configs());
    return new Outcome(null, mayDescribe ? factor : topic.replicationFactor(), config);
  }

  private TopicReplication choose(String file) throws Exception {
    PairLink link = Links.with(file);
    return TopicReplication.choose(link, RECEIVER, link.settings(RECEIVER), this::create);
  }

  @ParameterizedTest
  @CsvSource({
    "1,1,true,-1,of new topics is 1",
    "2,2,true,-1,of new topics is 2",
    "3,1,true,3,ok:",
    "5,4,true,-1,min.insync.replicas of new topics is 1",
    "3,1,false,3,ok:",
    "5,4,false,-1,lacks DescribeConfigs"
  })
  void requestsThreeReplicasWhereThatIsPossibleAndNeeded(
      int count, int byDefault, boolean describes, String requested, String text) throws Exception {
    brokers = count;
    defaultFactor = byDefault;
    mayDescribe = describes;
    TopicReplication choice = choose("");
    assertThat(choice.settings()).containsEntry(NewTopicChoice.FACTOR, requested);
    assertThat(choice.findings()).last().asString().contains(text);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 3})
  void leavesOutExactlyWhatAPolicyForbids(int allowedFactor) throws Exception {
    for (Set<String> forbidden : Sets.powerSet(brokerDefaults.keySet())) {
      policy =
          topic ->
              topic.numPartitions() == 3
                  && topic.replicationFactor() == allowedFactor
                  && Collections.disjoint(forbidden, topic.configs().keySet());
      TopicReplication choice = choose("");
      NewTopic request = TopicDryRun.requestOf(choice.settings());
      Set<String> expected = new HashSet<>(Sets.difference(brokerDefaults.keySet(), forbidden));
      if (allowedFactor < 0) {
        expected.remove(MINIMUM);
      }
      assertThat(request).matches(policy);
      assertThat(request.configs().keySet()).isEqualTo(expected);
      forbidden.forEach(key -> assertThat(choice.findings().toString()).contains(key));
    }
  }

  @Test
  void neverFallsBackToACompactedOrUnknownTopicOrAgainstTheFile() throws Exception {
    policy = topic -> !topic.configs().containsKey("cleanup.policy");
    assertIsRefused("topic.creation.default.cleanup.policy=delete");
    brokerDefaults.put("cleanup.policy", "compact");
    assertIsRefused("");
    mayDescribe = false;
    assertIsRefused("");
  }

  private void assertIsRefused(String file) throws Exception {
    TopicReplication choice = choose(file);
    assertThat(choice.settings()).isEqualTo(Links.with(file).settings(RECEIVER));
    assertThat(choice.findings().toString()).contains("Kafka refuses a new topic (forbidden)");
  }

  @Test
  void anEarlierChoiceStaysOnlyIfKafkaDoesNotAnswer() throws Exception {
    Map<String, String> earlier = Map.of(NewTopicChoice.FACTOR, "3");
    brokers = 1;
    assertThat(choose("").settingsAfter(earlier)).containsEntry(NewTopicChoice.FACTOR, "-1");

    PairLink link =
        Links.with(
            "b.command.kafka.request.timeout.ms=1 b.command.kafka.default.api.timeout.ms=1"
                + " b.command.kafka.bootstrap.servers=127.0.0.1:"
                + LocalPorts.next());
    assertThat(
            TopicReplication.of(link, RECEIVER, link.settings(RECEIVER), null)
                .settingsAfter(earlier))
        .containsAllEntriesOf(earlier);
  }

  @Test
  void validatesTheGroupThatTheTopicBelongsTo() throws Exception {
    String file =
        "topic.creation.groups=g topic.creation.g.include=.*-received topic.creation.g.replication.factor=2";
    assertThat(choose(file).findings().toString()).contains("of new topics is 2");
  }

  @ParameterizedTest
  @CsvSource({
    "'', warning: b: the replication factor",
    "b.topic.received=t, unknown:",
    "topic.creation.default.replication.factor=3, warning: b: min.insync.replicas",
    "topic.creation.default.replication.factor=3 topic.creation.default.min.insync.replicas=2, ok:"
  })
  void withoutKafkaItAddsNothingAndReportsWhatTheFileShows(String file, String text)
      throws InterruptedException {
    PairLink link = Links.with(file);
    TopicReplication choice = TopicReplication.of(link, RECEIVER, link.settings(RECEIVER), null);
    assertThat(choice.settings()).isEqualTo(link.settings(RECEIVER));
    assertThat(choice.findings()).last().asString().startsWith(text);
  }
}
