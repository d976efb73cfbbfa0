package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.standby.pair.check.Tuning;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/pair-file.md has every setting and default of a pair. */
class PairFilePageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "reference", "pair-file.md");

  /** Matches inline code. The group omits the star of a prefix. */
  private static final Pattern CODE = Pattern.compile("`([^`*\\s]+)\\*?`");

  private static final PairSide A =
      new PairSide("a", Map.of("workers", "wa", "etcd.endpoints", "a0:1,a1:1,a2:1"));
  private static final PairSide B =
      new PairSide("b", Map.of("workers", "wb", "etcd.endpoints", "b0:1,b1:1,b2:1"));
  private static final PairLink LINK =
      PairLink.withNewId(new Pair("pair", List.of(A, B), Map.of()), A, B, false);

  @Test
  void theDefaultsAreThoseOfEachConnector() throws IOException {
    List<String> documentedElsewhere = new ArrayList<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      String type = LINK.type(role).className().replaceFirst(".*\\.(\\w+)Connector", "`$1`");
      String row = "\\| (All|%s|%s) \\|.*".formatted(role.isSource() ? "Sources" : "Sinks", type);
      List<String> documented =
          section("Defaults")
              .lines()
              .filter(line -> line.matches(row))
              .flatMap(line -> code(line).stream())
              .filter(each -> each.contains("="))
              .toList();
      Map<String, String> settings = LINK.settings(role);
      Tuning.all(LINK, role)
          .forEach((key, value) -> {
            if (key.contains(".override.")) {
              settings.put(key, value);
            } else {
              documentedElsewhere.add(key + "=" + value);
            }
          });
      List<String> defaults =
          settings.entrySet().stream()
              .filter(each -> isAllowedWithoutSide(each.getKey()))
              .map(each -> each.getKey() + "=" + each.getValue())
              .toList();

      assertThat(documented)
          .as("defaults of %s", role)
          .containsExactlyInAnyOrderElementsOf(defaults);
    }
    assertThat(code(section("Defaults that depend on the workers")))
        .containsAll(documentedElsewhere);
  }

  @Test
  void theDocumentedAllowlistAdmitsEveryOverride() throws IOException {
    List<String> settings = new ArrayList<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      settings.addAll(LINK.settings(role).keySet());
      settings.addAll(Tuning.all(LINK, role).keySet());
    }
    String page = Files.readString(PAGE.resolveSibling("../connect-clusters.md"));
    String allowlist = page.replaceFirst("(?s).*override\\.allowlist=(.*?)```.*", "$1");

    assertThat(settings)
        .filteredOn(key -> key.contains(".override."))
        .map(key -> key.replaceFirst(".*\\.override\\.", ""))
        .hasSameElementsAs(List.of(allowlist.split("[,\\\\\\s]+")));
  }

  @Test
  void theSettingsOfSidesAndOfTheCommandAreListed() throws IOException, IllegalAccessException {
    Set<String> settings = connectorSettings();
    settings.removeIf(key -> !isAllowed(key) || isAllowedWithoutSide(key));
    for (Field field : PairSide.class.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())) {
        field.setAccessible(true);
        if (field.get(null) instanceof String key && PairSide.isForCommand(key)) {
          settings.add(key);
        }
      }
    }

    assertThat(settings).contains("etcd.endpoints", "workers.user");
    assertThat(code(section("Settings of one side") + section("Settings of the command")))
        .containsAll(settings);
  }

  @Test
  void theSettingsOfConnectAreListed() throws IOException {
    assertThat(code(section("Settings of the connectors")))
        .containsAll(ConnectorType.passedPrefixes());
  }

  @Test
  void theReservedSettingsAreListed() throws IOException {
    assertThat(code(section("Reserved settings")))
        .containsAll(connectorSettings().stream().filter(key -> !isAllowed(key)).toList())
        .noneMatch(PairFilePageTest::isAllowed);
  }

  @Test
  void settingsThatCannotChangeInPlaceAreInTheirRow() throws IOException {
    assertRowLists("hands the link over", SettingKind.HANDOVER);
    assertRowLists("It refuses", SettingKind.REFUSED);
  }

  private static void assertRowLists(String words, SettingKind kind) throws IOException {
    String row =
        section("Permitted changes")
            .lines()
            .filter(line -> line.contains(words))
            .findFirst()
            .orElseThrow();
    List<String> settings =
        connectorSettings().stream()
            .filter(key -> isAllowed(key) && SettingKind.of(key).orElseThrow() == kind)
            .toList();

    assertThat(settings).isNotEmpty().isSubsetOf(code(row));
  }

  private static Set<String> connectorSettings() {
    Set<String> settings = new TreeSet<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      settings.addAll(LINK.type(role).settingNames());
    }
    return settings;
  }

  private static boolean isAllowed(String key) {
    return PairKind.ETCD.problem(key, /* hasSidePrefix= */ true) == null;
  }

  private static boolean isAllowedWithoutSide(String key) {
    return PairKind.ETCD.problem(key, /* hasSidePrefix= */ false) == null;
  }

  private static String section(String heading) throws IOException {
    return Pattern.compile("\n## ")
        .splitAsStream(Files.readString(PAGE))
        .filter(each -> each.startsWith(heading + "\n"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(PAGE + " has no section " + heading));
  }

  private static List<String> code(String text) {
    return CODE.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
