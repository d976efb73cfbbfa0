package io.picsou.rsm.etcd.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.records.Scope;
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
}
