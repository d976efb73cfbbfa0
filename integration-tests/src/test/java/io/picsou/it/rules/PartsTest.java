package io.picsou.it.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the parts of {@code make test SUITE=all} lose no test. Its script runs on the real
 * sources, but the scripts that it calls only print their arguments.
 */
class PartsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String ORDINARY = "!alone & !newer-etcd";

  /** The tests of a class that one value of Maven's {@code groups} selects. */
  private record Selection(String file, String groups) {}

  private static final List<Selection> ALL = new ArrayList<>();

  @TempDir private static Path checkout;

  @BeforeAll
  static void prepareScripts() throws IOException {
    Files.createDirectory(checkout.resolve("scripts"));
    Files.copy(ROOT.resolve("scripts/lib.sh"), checkout.resolve("scripts/lib.sh"));
    Files.copy(ROOT.resolve("scripts/test.sh"), checkout.resolve("scripts/real.sh"));
    writeScript(
        "test.sh",
        """
        case $1 in
          list) "$ROOT/scripts/test.sh" list ;;
          run) shift; IFS=';'; echo "run;$MODULES;$*;"; [ "$1" != "$FAILING" ] ;;
        esac\
        """);
    for (String script : List.of("make", "install.sh")) {
      writeScript(script, "true");
    }
  }

  @BeforeAll
  static void findTests() throws IOException {
    for (String module :
        matches("<module>(.*)</module>", Files.readString(ROOT.resolve("pom.xml")))) {
      Path sources = ROOT.resolve(module + "/src/test/java");
      if (Files.isDirectory(sources)) {
        Path link = Files.createDirectories(checkout.resolve(module)).resolve("src");
        Files.createSymbolicLink(link, ROOT.resolve(module + "/src"));
        addTests(sources);
      }
    }
    assertThat(ALL).hasSizeGreaterThan(400);
  }

  private static void addTests(Path sources) throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = sources.relativize(file).toString();
        if (name.matches(".*(Test|IT)\\.java")) {
          ALL.add(new Selection(name, ORDINARY));
        }
        matches("Tag\\(\"(alone|newer-etcd)\"", Files.readString(file)).stream()
            .distinct()
            .forEach(tag -> ALL.add(new Selection(name, tag)));
      }
    }
  }

  @Test
  void aFullRunSelectsEveryTestOnce() throws Exception {
    assertThat(selectedBy("")).containsExactlyInAnyOrderElementsOf(ALL);
  }

  @Test
  void theNightlyWorkflowSelectsEveryTestOnce() throws Exception {
    String workflow = Files.readString(ROOT.resolve(".github/workflows/all-tests.yml"));
    String parts = String.join(" ", matches("PARTS='?([a-z -]+)", workflow));

    assertThat(selectedBy(parts)).containsExactlyInAnyOrderElementsOf(ALL);
  }

  @Test
  void thePartsByEnvironmentCoverAllModulesAndTags() throws Exception {
    assertThat(runs("modules system newer-etcd alone", /* failing= */ ""))
        .containsExactly(
            "libraries tools;test-modules;-Dgroups=" + ORDINARY + ";",
            "system;test-system;-Dgroups=" + ORDINARY + ";",
            ";test-newer-etcd;-Dgroups=newer-etcd;-Dpicsou.etcd=;",
            ";test-alone;-Dgroups=alone;-Djunit.jupiter.execution.parallel.enabled=false;");
  }

  @Test
  void aFailureFailsItsPartButDoesNotStopIt() throws Exception {
    assertThat(runs("bench", "test-bench")).anyMatch(run -> run.contains("-Dgroups=alone"));
  }

  private static List<Selection> selectedBy(String parts) throws Exception {
    List<Selection> selected = new ArrayList<>();
    for (String run : runs(parts, /* failing= */ "")) {
      String groups = matches("-Dgroups=(.*?);", run).get(0);
      String excludes = matches("-Dsurefire.excludesFile=(.*?);", run).get(0);
      assertThat(run).contains("-Dfailsafe.excludesFile=" + excludes);
      Set<String> excluded = Set.copyOf(Files.readAllLines(Path.of(excludes)));
      ALL.stream()
          .filter(each -> each.groups().equals(groups) && !excluded.contains(each.file()))
          .forEach(selected::add);
    }
    return selected;
  }

  /**
   * Returns the modules and arguments of each call of {@code test.sh run}, and checks the exit
   * code.
   */
  private static List<String> runs(String parts, String failing) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("bash", checkout + "/scripts/real.sh", "parts");
    builder.environment().remove("MODULES");
    builder.environment().put("PARTS", parts);
    builder.environment().put("FAILING", failing);
    builder.environment().put("ROOT", ROOT.toString());
    builder.environment().put("PATH", checkout + "/scripts:" + System.getenv("PATH"));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(failing.isEmpty() ? 0 : 1);
    return matches("(?m)^run;(.*)", output);
  }

  private static void writeScript(String name, String body) throws IOException {
    Path script =
        Files.writeString(checkout.resolve("scripts/" + name), "#!/bin/sh\n" + body + "\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
