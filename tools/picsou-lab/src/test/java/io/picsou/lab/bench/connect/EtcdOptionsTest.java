package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdOptionsTest {
  @Test
  void fullSpeedIsTheLastLoad() {
    EtcdOptions options =
        new EtcdOptions(1, 1, null, 500, List.of(0, 100, 5, 100), 10, 1, 1, 60, null);

    assertThat(options.loads()).containsExactly(5, 100, 0);
    assertThat(options.highestLoad()).isZero();
  }
}
