package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.junit.jupiter.api.Test;

class EtcdMemberChoiceTest {
  @Test
  void eachReplicaPrefersAnotherMemberAndKeepsAll() {
    AbstractConfig config =
        EtcdSinkConnector.SETTINGS.parse(
            Map.of("topics", "t", EtcdConfig.ENDPOINTS, "b0:1,b1:1,b2:1"));
    for (int rank = 0; rank < 5; rank++) {
      List<String> endpoints = EtcdSinkTask.startingAtMember(config, rank).endpoints();
      assertThat(endpoints).hasSize(3);
      assertThat(endpoints.get(0)).contains("b" + rank % 3);
    }
  }
}
