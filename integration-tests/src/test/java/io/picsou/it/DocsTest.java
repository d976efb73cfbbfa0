package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
import picocli.CommandLine;

/** Checks the links, commands and connector settings in the docs. */
class DocsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** Folders with files that are not the project's own. */
  private static final Set<String> FOREIGN = Set.of("target", "build", "node_modules");

  private static final Pattern PICSOU =
      Pattern.compile("(?:^|[\\s(/])picsou((?:\\s+[^\\s|;&>)]+)+)");
  private static final Pattern CURL_BODY = Pattern.compile("(?s)-d '(\\{.*?\n})'");
  private static final Pattern MAKE = Pattern.compile("(?:^|[\\s(])make ([a-z][a-z-]*)");
  private static final Pattern MAKE_TARGET = Pattern.compile("(?m)^([a-z][a-z-]*):");

  @Test
  void linkTargetsExist() throws IOException {
    List<String> broken = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      for (String link : page.links()) {
        if (!link.matches("https?:.*") && !targetExists(page, link)) {
          broken.add(name(page) + ": " + link);
        }
      }
    }

    assertThat(broken).as("links to a page or heading that is not there").isEmpty();
  }

  private static boolean targetExists(MarkdownPage page, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page.file() : page.file().resolveSibling(parts[0]);
    return Files.exists(target)
        && (parts.length == 1 || MarkdownPage.read(target).anchors().contains(parts[1]));
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    List<String> names =
        pages().stream()
            .map(MarkdownPage::file)
            .filter(file -> docs.equals(file.getParent()) && !file.endsWith("README.md"))
            .map(file -> file.getFileName().toString())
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
    CommandLine command = Picsou.commandLine();
    for (String word : words) {
      if (word.equals("#")) {
        return null;
      }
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
    try (Stream<Path> files = Files.find(ROOT, 4, (file, attributes) -> isPage(file))) {
      for (Path file : files.sorted().toList()) {
        pages.add(MarkdownPage.read(file));
      }
    }
    assertThat(pages).as("pages below " + ROOT).hasSizeGreaterThan(10);
    return pages;
  }

  private static boolean isPage(Path file) {
    for (Path part : ROOT.relativize(file)) {
      if (part.toString().startsWith(".") || FOREIGN.contains(part.toString())) {
        return false;
      }
    }
    return file.toString().endsWith(".md");
  }

  @Test
  void noExampleLetsARestoredPrimaryOverwriteItsStandby() throws IOException {
    List<String> unsafe = new ArrayList<>();
    for (MarkdownPage page : pages()) {
      String text = Files.readString(page.file());
      CURL_BODY
          .matcher(text)
          .results()
          .map(match -> match.group(1))
          .filter(
              body ->
                  body.contains(".EtcdSourceConnector")
                      && !body.contains("\"etcd.on.restore\": \"fail\""))
          .forEach(body -> unsafe.add(name(page) + ": " + body));
      text.replace("\\\n", " ")
          .lines()
          .filter(line -> line.matches("\\s*(\\./)?picsou mirror .*:2379.*"))
          .filter(line -> !line.matches(".*--(until-synced|check|dry-run).*"))
          .filter(line -> line.contains("--replace") || !line.contains("--on-restore=fail"))
          .forEach(line -> unsafe.add(name(page) + ": " + line));
    }
    assertThat(unsafe).isEmpty();
  }
}
