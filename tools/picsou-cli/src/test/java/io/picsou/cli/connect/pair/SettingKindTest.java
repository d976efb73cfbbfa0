package io.picsou.cli.connect.pair;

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
    Side a = new Side("a", Map.of("workers", "wa", "etcd.endpoints", "a0:1", "topic.sent", "t"));
    Side b = new Side("b", Map.of("workers", "wb", "etcd.endpoints", "b0:1"));
    ConnectMirror link =
        ConnectMirror.withNewId(new Pair("pair", List.of(a, b), Map.of()), a, b, false);
    Set<String> settings = new TreeSet<>(ConnectorRole.passedPrefixes());
    for (ConnectorRole role : ConnectorRole.values()) {
      settings.addAll(role.settingNames());
      settings.addAll(link.inGeneration(1).settings(role).keySet());
    }
    return settings;
  }

  @Test
  void everySettingHasAKind() {
    assertThat(allSettings())
        .filteredOn(setting -> SettingKind.of(setting).isEmpty())
        .as("settings to add to SettingKind, and to docs/operations.md unless they change in place")
        .isEmpty();
  }

  @Test
  void noSettingHasTwoKindsAndNoneIsMisspelled() {
    List<String> entries =
        Arrays.stream(SettingKind.values()).flatMap(kind -> kind.entries().stream()).toList();
    assertThat(entries).doesNotHaveDuplicates();
    assertThat(entries)
        .filteredOn(entry -> entry.startsWith("etcd.") || entry.startsWith("picsou."))
        .isSubsetOf(allSettings());
  }

  @Test
  void theLongestEntryDecides() {
    assertThat(SettingKind.of("producer.override.linger.ms")).contains(SettingKind.IN_PLACE);
    assertThat(SettingKind.of("producer.override.bootstrap.servers")).contains(SettingKind.REFUSED);
    assertThat(SettingKind.of("etcd.endpoints.new")).isEmpty();
  }
}
