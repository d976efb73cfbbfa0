package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Every setting that a pair's connectors can have must be classified. */
class SettingKindTest {
  private static Set<String> allSettings() {
    PairSide a =
        new PairSide("a", Map.of("workers", "wa", "etcd.endpoints", "a0:1", "topic.sent", "t"));
    PairSide b = new PairSide("b", Map.of("workers", "wb", "etcd.endpoints", "b0:1"));
    PairLink link = PairLink.withNewId(new Pair("pair", List.of(a, b), Map.of()), a, b, false);
    Set<String> settings = new TreeSet<>(ConnectorType.passedPrefixes());
    for (ConnectorRole role : ConnectorRole.values()) {
      settings.addAll(link.type(role).settingNames());
      settings.addAll(link.inGeneration(1).settings(role).keySet());
    }
    return settings;
  }

  @Test
  void everySettingHasAKind() {
    assertThat(allSettings())
        .filteredOn(setting -> SettingKind.of(setting).isEmpty())
        .as("settings to declare with Setting, or to add to SettingKind if they are Connect's")
        .isEmpty();
  }

  @Test
  void noSettingHasTwoKinds() {
    List<String> entries =
        Arrays.stream(SettingKind.values()).flatMap(kind -> kind.entries().stream()).toList();
    assertThat(entries).doesNotHaveDuplicates();
    for (ConnectorType type : PairKind.ETCD.types()) {
      assertThat(entries).doesNotContainAnyElementsOf(type.settingNames());
      for (String setting : type.settingNames()) {
        assertThat(SettingKind.declaredBy(type, setting))
            .as("%s of %s", setting, type)
            .isEqualTo(SettingKind.of(setting));
      }
    }
  }

  @Test
  void aConnectorsOwnSettingHasTheKindOfItsDeclaration() {
    assertThat(SettingKind.of("picsou.ack.quorum")).contains(SettingKind.IN_PLACE);
    assertThat(SettingKind.of("picsou.sending.replicas")).contains(SettingKind.HANDOVER);
    assertThat(SettingKind.of("etcd.base.revision")).contains(SettingKind.REFUSED);
  }

  @Test
  void theLongestEntryDecides() {
    assertThat(SettingKind.of("producer.override.linger.ms")).contains(SettingKind.IN_PLACE);
    assertThat(SettingKind.of("producer.override.bootstrap.servers")).contains(SettingKind.REFUSED);
    assertThat(SettingKind.of("etcd.endpoints.new")).isEmpty();
  }
}
