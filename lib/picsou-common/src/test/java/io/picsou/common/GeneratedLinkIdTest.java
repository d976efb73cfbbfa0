package io.picsou.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GeneratedLinkIdTest {
  @ParameterizedTest
  @CsvSource({
    "a-to-b-20260131-235959-3fa2c1-r812, true",
    "a-to-b-20260131-235959-3fa2c1-r812-2, true",
    "a-to-b-20260131-235959-3fa2c1, false",
    "a-to-b-r812, false",
    "orders, false"
  })
  void onlyAGeneratedIdWithABaseRevisionIsManaged(String id, boolean isManaged) {
    assertThat(GeneratedLinkId.isManaged(id)).isEqualTo(isManaged);
  }
}
