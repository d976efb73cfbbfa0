package io.picsou.it.release;

import static io.picsou.it.release.Terminal.blocks;
import static io.picsou.it.release.Terminal.quote;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs docs/guides/compare-with-kafka.md from the release archive, with free ports and a shorter
 * log.
 */
@Tag("slow")
class CompareWithKafkaIT {
  private static final Path HOME =
      TestFiles.workDirectory(CompareWithKafkaIT.class).resolve("a user's files");
  private static final long LINES = 20_000;
  private static final long LOG_BYTES = LINES * 200;
  private static final double IDLE_SECONDS = 30;

  private record Summary(long entries, double seconds, long bytes) {}

  private static String page;

  @BeforeAll
  static void buildAndUnpackTheArchive() throws IOException {
    Files.createDirectory(HOME);
    run(
        "dist",
        0,
        """
        %s ../dist
        tar -xzf ../dist/picsou-*.tar.gz --strip-components=1
        sed -i.orig 's/:7400,/:%s,/; s/:7401$/:%s/' examples/file/*.properties
        """
            .formatted(
                quote(TestFiles.examples().resolveSibling("scripts/dist.sh")),
                LocalPorts.next(),
                LocalPorts.next()));
    page = Files.readString(HOME.resolve("docs/guides/compare-with-kafka.md"));
  }

  @Test
  void bothSystemsCopyTheLogAndPrintComparableLines() throws IOException {
    String output;
    String repeated;
    try (KafkaProcess kafka = KafkaProcess.shared()) {
      String script = String.join("", blocks(page, "sh")).replace(" 1000000 ", " " + LINES + " ");
      output = run("guide", 0, script.replace("localhost:9092", kafka.bootstrap()));
      repeated =
          run(
              "same-topic",
              0,
              "cd compare-*/; ../picsou shim produce --config file-produce.properties"
                  + " --set file.path=a-0.log --set replica=0 --until-idle 1");
    }

    assertThat(repeated).containsPattern("topic compare-\\d+ already has entry " + (LINES - 1));
    Matcher plain = Pattern.compile("(\\d+) bytes crossed without the header").matcher(output);
    assertThat(plain.find()).as(output).isTrue();
    assertThat(Long.parseLong(plain.group(1)))
        .isStrictlyBetween(
            LOG_BYTES / 10,
            summary(output, "kafka-sender-0").bytes() + summary(output, "kafka-sender-1").bytes());

    for (String system : List.of("picsou", "kafka")) {
      long crossed = 0;
      for (int i = 0; i < 2; i++) {
        Summary receiver = summary(output, system + "-receiver-" + i);
        assertThat(receiver.entries()).as(output).isEqualTo(LINES);
        assertThat(receiver.seconds()).as(output).isStrictlyBetween(0.0, IDLE_SECONDS);
        crossed += summary(output, system + "-sender-" + i).bytes();
      }
      assertThat(crossed).as("compressed bytes in %s", output).isBetween(LOG_BYTES / 10, LOG_BYTES);
    }
  }

  @Test
  void tooFewBrokersAreReportedWithTheSetting() throws IOException {
    try (KafkaProcess kafka = KafkaProcess.shared()) {
      String command =
          "./picsou shim produce --config examples/kafka/produce.properties --bootstrap ";

      assertThat(run("one-broker", 1, command + kafka.bootstrap()))
          .contains("topic.replication.factor=3");
    }
  }

  /**
   * The terminal's KAFKA_HOME has the oldest Kafka. The command verifies every receiver's entries.
   */
  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void theBenchmarkStartsBrokersFromAnInstallation(String release) throws IOException {
    String command =
        "./picsou bench compare --strategies PICSOU,KAFKA --acks durable --no-ceiling"
            + " --load 100 --rounds 1 --warmup 0 --seconds 5 --java=-XX:TieredStopAtLevel=1";
    if (release.equals("newest")) {
      command += " --kafka-libs " + quote(TestFiles.newestKafkaLibs());
    }

    assertThat(run(release, 0, command)).contains("PICSOU", "KAFKA");
  }

  @ParameterizedTest
  @ValueSource(strings = {"demo --compare", "bench compare"})
  void aMissingInstallationIsReportedAtOnce(String command) throws IOException {
    assertThat(run(command, 2, "KAFKA_HOME= ./picsou " + command)).contains("Set --kafka-libs");
  }

  /** Parses the closing line of a process by the form that the page shows. */
  private static Summary summary(String output, String process) {
    String form = blocks(page, "text").get(0).replaceAll("[A-Z]{4,}", "(?<$0>[0-9.]+)");
    Matcher line = Pattern.compile(process + "\\.txt:" + form).matcher(output);
    assertThat(line.find()).as("the line of %s in %s", process, output).isTrue();
    return new Summary(
        Long.parseLong(line.group("ENTRIES")),
        Double.parseDouble(line.group("SECONDS")),
        Long.parseLong(line.group("BYTES")));
  }

  private static String run(String name, int exitCode, String script) throws IOException {
    try (Terminal terminal = new Terminal(HOME, name, script)) {
      return terminal.awaitExit(exitCode);
    }
  }
}
