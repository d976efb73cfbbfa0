package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PairSideTest {
  @Test
  void theHostOfAGatewayIsTheDefaultForReceiversWithAWarning() {
    PairSide side = new PairSide("b", Map.of("workers", "http://gateway/connect"));
    assertThat(side.receiverAddresses()).isEqualTo("gateway:7100-7109");
    assertThat(side.gatewayWarning().orElseThrow()).contains("set b.picsou.receiving.places");
    assertThat(new PairSide("b", Map.of("workers", "b0")).gatewayWarning()).isEmpty();
  }

  @Test
  void theCommandOpensTheKeyStoreOfTheConnectors() {
    String location = "etcd.ssl.keystore.location";
    Map<String, String> settings =
        Map.of(
            "etcd.endpoints",
            "https://localhost:1",
            location,
            "missing.p12",
            "etcd.ssl.keystore.password",
            "secret");

    assertThat(PairSide.inherits(location)).isTrue();
    assertThatThrownBy(() -> new PairSide("b", settings).etcd().config().sslContext("localhost"))
        .hasMessageContainingAll(location, "no readable file");
  }
}
