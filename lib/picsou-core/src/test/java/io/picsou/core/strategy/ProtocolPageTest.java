package io.picsou.core.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps the names in the table of the paper's rules in docs/protocol.md equal to the code. */
class ProtocolPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "protocol.md");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final int METHOD_COLUMN = 2;
  private static final int TEST_COLUMN = 3;

  @Test
  void everyListedMethodExists() throws IOException, ClassNotFoundException {
    List<String> names = namesIn(METHOD_COLUMN);
    assertThat(names).isNotEmpty();
    for (String name : names) {
      int dot = name.lastIndexOf('.');
      // In a binary name, a dollar sign precedes a nested class.
      String type = name.substring(0, dot).replaceAll("([A-Z]\\w*)\\.", "$1\\$");
      assertThat(Class.forName("io.picsou.core." + type))
          .hasDeclaredMethods(name.substring(dot + 1));
    }
  }

  @Test
  void everyScenarioIsListedOnce() throws IOException {
    List<String> scenarios =
        Arrays.stream(PaperTest.class.getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Test.class))
            .map(Method::getName)
            .toList();

    assertThat(namesIn(TEST_COLUMN)).containsExactlyInAnyOrderElementsOf(scenarios);
  }

  private static List<String> namesIn(int column) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.startsWith("| The paper's rule |"))
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(row -> CODE.matcher(row.split("\\|", -1)[column]).results())
        .map(match -> match.group(1))
        .toList();
  }
}
