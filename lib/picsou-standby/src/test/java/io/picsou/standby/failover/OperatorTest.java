package io.picsou.standby.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.Scope;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The commands that messages recommend cover no more keys than the replication does. */
class OperatorTest {
  private final Operator operator = line -> {};

  private static Site sink(String name, String... prefixes) {
    EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, "localhost:2379"));
    return Site.ofSink(name, null, config, List.of(), Scope.of(List.of(prefixes), List.of()), "a");
  }

  @Test
  void aMirrorIsRecommendedOnlyForTheKeysOfTheSink() {
    assertThat(operator.replicateCommand(sink("a", "/x/"), sink("b", "/x/")))
        .isEqualTo("picsou mirror a b --prefix '/x/'");
    assertThat(operator.replicateCommand(sink("a", "/x/", "/y/"), sink("b", "/x/", "/y/")))
        .startsWith("picsou connect start");
  }

  @Test
  void aPromotionKeepsAllPrefixes() {
    assertThat(operator.promoteLostCommand(sink("b", "/x/", "it's")))
        .isEqualTo("picsou promote --lost b --prefix '/x/' --prefix 'it'\\''s'");
  }

  @Test
  void aPromotionSparesTheReplicationOfExcludedKeys() {
    EtcdConfig config =
        EtcdConfig.of(
            Map.of(EtcdConfig.ENDPOINTS, "localhost:2379", EtcdConfig.APPLIED_PREFIX, "own/"));
    Scope scope = Scope.of(List.of("/x/"), List.of("/x/y/"));
    Site site = Site.ofSink("b", null, config, List.of(), scope, "my log");
    String options = " --prefix '/x/' --applied-prefix 'own/' --log 'my log'";

    assertThat(operator.promoteLostCommand(site)).isEqualTo("picsou promote --lost b" + options);
    assertThat(operator.switchCommand(sink("a"), site)).endsWith("--source a" + options);
    assertThat(
            new Explanations(sink("a"), site, operator)
                .promoteOtherReplication(ByteString.copyFromUtf8("own/c"), /* isAssumed= */ true))
        .contains(" --prefix '/x/' --log 'c' --applied-prefix 'own/'");
  }

  @Test
  void anotherReplicationIsSelectedByItsCheckpoint() {
    Explanations pair = new Explanations(sink("a", "/x/y/"), sink("b", "/x/y/"), operator);
    ByteString mirror = new MirrorKeys(ByteString.copyFromUtf8("/x/")).checkpoint();
    ByteString sink = ByteString.copyFromUtf8("picsou/applied/c");

    assertThat(pair.promoteOtherReplication(mirror, false).lines())
        .contains("picsou promote --lost http://localhost:2379 --prefix /x/");
    assertThat(pair.promoteOtherReplication(sink, false).lines())
        .contains("picsou promote --lost http://localhost:2379 --log 'c'");
  }

  @Test
  void aFileNameStaysOneWord() {
    assertThat(Operator.word("etc/pair.properties")).isEqualTo("etc/pair.properties");
    assertThat(Operator.word("my $pair")).isEqualTo("'my $pair'");
  }
}
