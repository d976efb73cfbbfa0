package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the example of docs/own-state-machine.md: its class, built as a jar, and its settings.
 */
final class LedgerExample {
  private static final Path PAGE = Path.of("..", "docs", "own-state-machine.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```(java|properties)\n(.*?)```");
  private static final String CONVERTER = "org.apache.kafka.connect.converters.ByteArrayConverter";
  private static final int TRANSFER_BYTES = 32;

  private final Path directory;
  private final Path jar;
  private final List<Map<String, String>> connectors = new ArrayList<>();
  private final Random random = new Random(1);

  /**
   * Compiles the class.
   *
   * @param directory replaces /data in the example's settings
   * @param libraries the jars of a plugin
   */
  LedgerExample(Path directory, Path libraries) throws IOException {
    this.directory = directory;
    this.jar = directory.resolve("ledger.jar");
    Path source = directory.resolve("Ledger.java");
    for (Matcher block = BLOCK.matcher(Files.readString(PAGE)); block.find(); ) {
      if (block.group(1).equals("java")) {
        Files.writeString(source, block.group(2));
      } else {
        connectors.add(settings(block.group(2)));
      }
    }
    Path classes = directory.resolve("classes");
    run("javac", "-Xlint:all", "-cp", libraries + "/*", "-d", "" + classes, "" + source);
    run("jar", "cf", "" + jar, "-C", "" + classes, ".");
  }

  private Map<String, String> settings(String text) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(text.replace("/data", directory.toString())));
    Map<String, String> settings = new TreeMap<>();
    properties.forEach((key, value) -> settings.put((String) key, (String) value));
    return settings;
  }

  /**
   * Runs a JDK tool as a process, because an in-process javac does not expand class path wildcards.
   */
  private static void run(String tool, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", tool).toString());
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue()).as(output).isZero();
  }

  Path jar() {
    return jar;
  }

  /**
   * Returns the settings of the example's two connectors, and of a link with one sender and one
   * receiver between them.
   */
  List<Map<String, String>> connectors() {
    String address = "0@localhost:" + LocalPorts.next();
    List<Map<String, String>> all = new ArrayList<>(connectors);
    all.add(link("a-sink", "io.picsou.connect.sink.PicsouSinkConnector", "topics", "a", address));
    all.add(
        link("b-source", "io.picsou.connect.source.PicsouSourceConnector", "topic", "b", address));
    return all;
  }

  private static Map<String, String> link(
      String name, String type, String topicKey, String topic, String address) {
    Map<String, String> settings = new TreeMap<>();
    settings.putAll(Map.of("name", name, "connector.class", type, topicKey, topic));
    settings.put("key.converter", CONVERTER);
    settings.put("value.converter", CONVERTER);
    settings.put("picsou.link.id", "ledgers");
    settings.put("picsou.replica.id", "0");
    settings.put("picsou.sending.cluster", "ledger");
    settings.put("picsou.sending.replicas", "0");
    settings.put("picsou.receiving.cluster", "copy");
    settings.put("picsou.receiving.replicas", address);
    return settings;
  }

  /** Commits transfers at the source. */
  void transfer(int count) throws IOException {
    byte[] transfers = new byte[count * TRANSFER_BYTES];
    random.nextBytes(transfers);
    Files.write(source(), transfers, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  Path source() {
    return directory.resolve("a.ledger");
  }

  Path copy() {
    return directory.resolve("b.ledger");
  }
}
