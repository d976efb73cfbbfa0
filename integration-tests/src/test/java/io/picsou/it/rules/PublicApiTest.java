package io.picsou.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Checks that the build still has every type and member that public-api.txt records. Additions do
 * not fail the test; {@code make api} records those of the {@link PromisedTypes}.
 */
class PublicApiTest {
  private static final Path RECORDED = Path.of("public-api.txt");

  @Test
  void nothingThatWasReleasedIsMissing() throws Exception {
    if (Boolean.getBoolean("picsou.api.write")) {
      recordAdditions();
    }
    List<String> recorded = Files.readAllLines(RECORDED);

    assertThat(recorded).isNotEmpty();
    assertThat(missing(recorded))
        .as("released types and members that are gone; restore them, if need be as @Deprecated")
        .isEmpty();
  }

  /** Only ever adds lines, so that recording cannot hide a removal. */
  private static void recordAdditions() throws IOException, ClassNotFoundException {
    Set<String> lines = new TreeSet<>(Files.readAllLines(RECORDED));
    PromisedTypes.all().forEach(type -> lines.addAll(ApiSignatures.declared(type)));
    Files.write(RECORDED, lines);
  }

  @Test
  void removedAndChangedMembersAreReported() {
    String type = Derived.class.getName();
    List<String> gone =
        List.of(
            type + "Removed",
            Hidden.class.getName(),
            type + ": public void removed();",
            type + ": public void narrowed();",
            type + ": public long inherited();",
            type + ": public int inherited(int);",
            type + ": public static int inherited();");

    assertThat(missing(gone)).isEqualTo(gone);
  }

  @Test
  void inheritedAndWidenedMembersAreAccepted() {
    String type = Derived.class.getName();
    List<String> kept =
        List.of(type, type + ": public int inherited();", type + ": protected void widened();");

    assertThat(missing(kept)).isEmpty();
  }

  private static List<String> missing(List<String> lines) {
    Map<String, Set<String>> providedByType = new HashMap<>();
    List<String> missing = new ArrayList<>();
    for (String line : lines) {
      String type = line.replaceFirst(":.*", "");
      if (!providedByType.computeIfAbsent(type, PublicApiTest::provided).contains(line)) {
        missing.add(line);
      }
    }
    return missing;
  }

  private static Set<String> provided(String type) {
    try {
      return ApiSignatures.provided(
          Class.forName(type, false, PublicApiTest.class.getClassLoader()));
    } catch (ClassNotFoundException removed) {
      return Set.of();
    }
  }

  public static class Base {
    public int inherited() {
      return 0;
    }
  }

  public static class Derived extends Base {
    public void widened() {}

    protected void narrowed() {}
  }

  static class Hidden {}
}
