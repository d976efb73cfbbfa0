package io.picsou.common.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingEntriesSettingTest {
  @ParameterizedTest
  @CsvSource({
    "wait, false, true",
    "fail, true, false",
    "auto, true, true",
    "auto, false, false",
    ", true, true",
    ", false, false"
  })
  void theLinkIdDecidesOnlyIfTheSettingDoesNot(String value, boolean hasManagedId, boolean waits) {
    Map<String, String> settings =
        value == null ? Map.of() : Map.of(MissingEntriesSetting.NAME, value);
    assertThat(MissingEntriesSetting.waits(settings, hasManagedId)).isEqualTo(waits);
  }

  @Test
  void aPluginThatDoesNotDefineTheSettingAcceptsIt() {
    Set<String> defined = Set.of("topic.link.id", "rsm.id", "etcd.on.restore");
    assertThat(UnknownSettings.find(defined, List.of(MissingEntriesSetting.NAME))).isEmpty();
  }
}
