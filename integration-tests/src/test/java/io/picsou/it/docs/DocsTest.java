package io.picsou.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Connector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Checks the links, commands and connector settings in the docs, and the references to them. */
class DocsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** Folders with files that are not the project's own. */
  private static final Set<String> FOREIGN = Set.of("target", "build", "node_modules");

  /** The path of a page from the root of the project. It does not match within a URL. */
  private static final Pattern PAGE_PATH =
      Pattern.compile("(?<![\\w/])docs/[\\w/-]+\\.md(?:#[\\w-]+)?");

  private static final CommandLine COMMANDS = Picsou.commandLine();

  private static final Pattern PICSOU =
      Pattern.compile("(?:^|[\\s(/])picsou((?:\\s+[^\\s|;&>)]+)+)");

  /** A command in the text. A synopsis has no path, and so does not match. */
  private static final String INLINE_COMMAND =
      "(\\./picsou|sudo|make|mvn|curl|etcdctl|kill|docker|kubectl|scripts/\\S+) [^'\"]*";

  private static final Pattern CURL_BODY = Pattern.compile("(?s)-d '(\\{.*?\n})'");
  private static final Pattern MAKE = Pattern.compile("(?:^|[\\s(])make ([a-z][a-z-]*)");
  private static final Pattern MAKE_TARGET = Pattern.compile("(?m)^([a-z][a-z-]*):");

  @Test
  void linkTargetsExist() throws IOException {
    List<String> broken = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      for (String link : page.links()) {
        if (!link.matches("https?:.*") && !targetExists(page.file(), link)) {
          broken.add(name(page) + ": " + link);
        }
      }
    }

    assertThat(broken).as("links to a page or heading that is not there").isEmpty();
  }

  private static boolean targetExists(Path from, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
    return Files.exists(target)
        && (parts.length == 1 || MarkdownPage.read(target).anchors().contains(parts[1]));
  }

  private static boolean pageExists(String path) throws IOException {
    return targetExists(ROOT.resolve("README.md"), path);
  }

  @Test
  void pagesThatOtherFilesNameExist() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file :
        files(".*\\.(java|proto|ya?ml|xml|properties|sh|env|service|md)|Makefile|picsou")) {
      for (Matcher path = PAGE_PATH.matcher(Files.readString(file)); path.find(); ) {
        if (!pageExists(path.group())) {
          broken.add(ROOT.relativize(file) + ": " + path.group());
        }
      }
    }

    assertThat(broken).as("paths of a page or heading that is not there").isEmpty();
  }

  /** Messages, help texts, alerts and examples of a release name these. Never remove one. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/benchmark-method.md",
        "docs/configuration.md",
        "docs/connect-clusters.md",
        "docs/connectors/log-format.md#repairing-a-copy",
        "docs/connectors/rotation.md#align-the-replicas",
        "docs/connectors/rotation.md#conditions",
        "docs/connectors/rotation.md#the-first-start",
        "docs/failover.md#logins-and-key-stores",
        "docs/getting-started.md",
        "docs/java-api.md#dependencies",
        "docs/kafka-baseline.md",
        "docs/leases.md",
        "docs/monitoring.md",
        "docs/own-state-machine.md#raft-groups",
        "docs/protocol.md",
        "docs/quick-start.md#where-the-files-must-be",
        "docs/troubleshooting.md#a-rotated-file-is-missing",
        "docs/troubleshooting.md#another-log",
        "docs/troubleshooting.md#fill-a-copy",
        "docs/troubleshooting.md#rewrite-a-topic",
        "docs/troubleshooting.md#stray-records",
        "docs/troubleshooting.md#the-replicas-logs-differ",
        "docs/restores.md#a-restored-or-wiped-standby"
      })
  void releasedPathsStay(String path) throws IOException {
    assertThat(pageExists(path)).as(path).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "standby-alerts.yml"})
  void everyAlertNamesItsRemedy(String file) throws IOException {
    String rules = Files.readString(ROOT.resolve("examples/prometheus").resolve(file));
    List<String> parts = List.of(rules.split("- alert: ", -1));

    assertThat(parts).hasSizeGreaterThan(1);
    for (String alert : parts.subList(1, parts.size())) {
      String anchor = alert.substring(0, alert.indexOf('\n')).toLowerCase(Locale.ROOT);
      assertThat(alert).contains("runbook: \"docs/monitoring.md#" + anchor + "\"");
    }
  }

  @Test
  void theInstallationGuideShowsTheProductionPairFile() throws IOException {
    String file = Files.readString(ROOT.resolve("examples/production/pair.properties"));

    assertThat(Files.readString(ROOT.resolve("docs/install.md")))
        .contains("```properties\n" + file.replaceFirst("(#.*\n)*", "") + "```");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "production/worker.properties",
        "kubernetes/connect-a.yaml",
        "kubernetes/connect-b.yaml"
      })
  void exampleWorkersHaveTheRecommendedSettings(String example) throws IOException {
    Matcher block =
        Pattern.compile("worker settings are recommended:\\s+```properties\n([^`]+)")
            .matcher(Files.readString(ROOT.resolve("docs/install.md")));
    List<String> settings =
        Files.readAllLines(ROOT.resolve("examples").resolve(example)).stream()
            .map(line -> line.strip().replace(": ", "="))
            .toList();

    assertThat(block.find()).as("the manual recommends worker settings").isTrue();
    assertThat(settings).containsAll(block.group(1).lines().toList());
  }

  /** PairFilePageTest checks that the manual's list has all overrides of a pair. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "production/worker.properties",
        "compose/worker.properties",
        "quick-start/worker.properties",
        "kubernetes/connect-a.yaml",
        "kubernetes/connect-b.yaml"
      })
  void exampleWorkersHaveTheDocumentedAllowlist(String example) throws IOException {
    assertThat(allowlist("examples/" + example)).isEqualTo(allowlist("docs/connect-clusters.md"));
  }

  @Test
  void theAllowlistAdmitsTheOverridesOfTheExamples() throws IOException {
    List<String> overrides = new ArrayList<>();
    for (Path file : files(".*\\.(json|yaml|properties)")) {
      if (file.startsWith(ROOT.resolve("examples"))) {
        Pattern.compile("(?:producer|consumer|admin)\\.override\\.([\\w.]+)")
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> overrides.add(match.group(1)));
      }
    }

    assertThat(overrides).isNotEmpty().isSubsetOf(allowlist("docs/connect-clusters.md"));
  }

  private static List<String> allowlist(String file) throws IOException {
    Matcher list =
        Pattern.compile("override\\.allowlist(?:=|: >-\\s+)((?:[\\w.]+,[\\\\\\s]*)*[\\w.]+)")
            .matcher(Files.readString(ROOT.resolve(file)));
    assertThat(list.find()).as("%s has an allowlist", file).isTrue();
    return List.of(list.group(1).split("[,\\\\\\s]+"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pair.properties",
        "file/1-reader.json",
        "etcd/1-reader.json",
        "etcd/4-writer.json"
      })
  void theQuickStartShowsTheShippedFiles(String name) throws IOException {
    String file = Files.readString(ROOT.resolve("examples/quick-start/" + name));

    assertThat(ROOT.resolve("docs/quick-start.md")).content().contains("\n" + file + "```");
  }

  @Test
  void thePlatformsPageNamesTheTestedKafkaReleases() throws IOException {
    List<String> releases =
        Pattern.compile("<kafka(?:\\.newest)?\\.version>(\\d+\\.\\d+)")
            .matcher(Files.readString(ROOT.resolve("pom.xml")))
            .results()
            .map(match -> match.group(1))
            .toList();

    assertThat(releases).hasSize(2);
    assertThat(ROOT.resolve("docs/guides/platforms.md"))
        .content()
        .contains("| Apache Kafka " + String.join(" and ", releases) + ",");
  }

  /** Strimzi's Metrics Reporter would export none of the series that the alerts read. */
  @ParameterizedTest
  @ValueSource(strings = {"connect-a.yaml", "connect-b.yaml"})
  void strimziWorkersUseTheJmxExporter(String example) {
    assertThat(ROOT.resolve("examples/kubernetes").resolve(example))
        .content()
        .contains("type: jmxPrometheusExporter");
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    List<String> names =
        pages().stream()
            .map(MarkdownPage::file)
            .filter(file -> file.startsWith(docs) && !file.endsWith("README.md"))
            .map(file -> docs.relativize(file).toString())
            .toList();

    assertThat(MarkdownPage.read(docs.resolve("README.md")).links()).containsAll(names);
  }

  @Test
  void commandsExist() throws IOException {
    List<String> unknown = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      for (String code : page.code()) {
        for (Matcher call = PICSOU.matcher(code); call.find(); ) {
          String problem = problem(call.group(1).strip().split("\\s+"));
          if (problem != null) {
            unknown.add(name(page) + ": " + code.strip() + " (" + problem + ")");
          }
        }
      }
    }

    assertThat(unknown).as("calls of picsou with a command or option that it lacks").isEmpty();
  }

  /** Returns the first mistake in the words after 'picsou', or null if there is none. */
  private static String problem(String[] words) {
    CommandLine command = COMMANDS;
    for (String word : words) {
      boolean option = word.startsWith("--") && word.length() > 2;
      if (!option && command.getSubcommands().containsKey(word)) {
        command = command.getSubcommands().get(word);
      } else if (!option && !command.getSubcommands().isEmpty() && word.matches("[a-z]+")) {
        return "no command " + word;
      } else if (option && !command.getCommandSpec().optionsMap().containsKey(optionName(word))) {
        return "no option " + word;
      }
    }
    return null;
  }

  private static String optionName(String word) {
    return word.replaceFirst("[=\\],].*", "");
  }

  @Test
  void commandsCanBePastedIntoZsh() throws IOException {
    List<String> traps = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      Stream<String> inline = page.code().stream().filter(code -> code.matches(INLINE_COMMAND));
      Stream.concat(Stream.of(page.shell()), inline)
          .flatMap(script -> ZshTraps.in(script).stream())
          .forEach(trap -> traps.add(name(page) + ": " + trap));
    }

    assertThat(traps).as("commands that an interactive zsh reads differently from Bash").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./picsou demo # a comment",
        "true\n  # a comment",
        "echo \"done!now\"",
        "test a == b",
        "curl localhost:8083/connectors?expand=status",
        "grep -r x --include=*.md",
        "jq .tasks[0].state",
        "echo \"$host:config\"",
        "echo $name[1]",
        "kill $(jobs -p)",
        "status=1",
        "for path in a b; do true; done",
        "read -p Password: word",
        "FLAGS='-a -b'\nls $FLAGS"
      })
  void aTrapOfZshIsFound(String script) {
    assertThat(ZshTraps.in(script)).hasSize(1);
  }

  @Test
  void makeTargetsExist() throws IOException {
    Set<String> targets =
        MAKE_TARGET
            .matcher(Files.readString(ROOT.resolve("Makefile")))
            .results()
            .map(match -> match.group(1))
            .collect(Collectors.toSet());
    List<String> unknown = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      for (String code : page.code()) {
        MAKE.matcher(code)
            .results()
            .map(match -> match.group(1))
            .filter(target -> !targets.contains(target))
            .forEach(target -> unknown.add(name(page) + ": make " + target));
      }
    }

    assertThat(unknown).as("targets that the Makefile lacks").isEmpty();
  }

  @ParameterizedTest
  @CsvSource("docs/connectors/change-data-capture.md, 1")
  void connectorsAcceptTheSettingsShown(String page, int connectors) throws Exception {
    String text = Files.readString(ROOT.resolve(page)).replace("'\"$PWD\"'", ROOT.toString());
    // CaptureToPostgresIT runs the example of Debezium's sink.
    List<String> bodies =
        CURL_BODY
            .matcher(text)
            .results()
            .map(match -> match.group(1))
            .filter(body -> !body.contains("io.debezium."))
            .toList();

    assertThat(bodies).hasSize(connectors);
    for (String body : bodies) {
      Map<String, String> settings = new ObjectMapper().readValue(body, new TypeReference<>() {});
      Connector connector =
          Class.forName(settings.get("connector.class"))
              .asSubclass(Connector.class)
              .getConstructor()
              .newInstance();
      assertThat(connector.validate(settings).configValues())
          .as(body)
          .flatMap(ConfigValue::errorMessages)
          .isEmpty();
    }
  }

  private static String name(MarkdownPage page) {
    return ROOT.relativize(page.file()).toString();
  }

  private static List<MarkdownPage> pages() throws IOException {
    List<MarkdownPage> pages = new ArrayList<>();
    for (Path file : files(".*\\.md")) {
      pages.add(MarkdownPage.read(file));
    }
    return pages;
  }

  /** Returns the project's own files whose names match a regular expression. */
  private static List<Path> files(String names) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return folder.equals(ROOT) || isOwn(folder.getFileName().toString())
                ? FileVisitResult.CONTINUE
                : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.getFileName().toString().matches(names)) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    assertThat(files).as("files below " + ROOT).hasSizeGreaterThan(10);
    return files.stream().sorted().toList();
  }

  private static boolean isOwn(String folder) {
    return folder.equals(".github") || !(folder.startsWith(".") || FOREIGN.contains(folder));
  }

  @Test
  void everyEtcdSourceInTheExamplesFailsAtARestore() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path file : files(".*\\.(json|ya?ml|properties)")) {
      if (file.startsWith(ROOT.resolve("examples"))
          && Files.readString(file).contains("EtcdSource")) {
        sources.add(file);
      }
    }

    assertThat(sources)
        .isNotEmpty()
        .allSatisfy(file ->
            assertThat(file).content().doesNotContainPattern("etcd\\.on\\.restore\\W+snapshot"));
  }

  @Test
  void noExampleLetsARestoredPrimaryOverwriteItsStandby() throws IOException {
    List<String> unsafe = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      Files.readString(page.file())
          .replace("\\\n", " ")
          .lines()
          .filter(line -> line.matches("\\s*(\\./)?picsou mirror .*:2379.*"))
          .filter(line -> !line.matches(".*--(until-synced|check|dry-run).*"))
          .filter(line -> line.contains("--replace"))
          .forEach(line -> unsafe.add(name(page) + ": " + line));
    }
    assertThat(unsafe).isEmpty();
  }
}
