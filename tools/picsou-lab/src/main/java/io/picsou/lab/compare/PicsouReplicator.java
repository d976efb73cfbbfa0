package io.picsou.lab.compare;

import static java.util.stream.Collectors.joining;

import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A link whose replicas run their connectors with {@code picsou run}. It has the fewest senders
 * that survive the loss of one: two, or three if two must agree on each line.
 *
 * @param secret the link's {@code picsou.secret}, or null for a link without TLS
 */
record PicsouReplicator(CompareOptions options, boolean vote, String secret) implements Replicator {
  static final String NAME = "Picsou";
  static final String NAME_WITH_VOTE = "Picsou with a vote";

  /** Creates a secret with the command of docs/guides/security.md. */
  static String createSecret(Path directory) throws IOException, InterruptedException {
    Path key = directory.resolve("key.pem");
    Path certificate = directory.resolve("certificate.pem");
    String request =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1"
            + " -pkeyopt ec_param_enc:named_curve -nodes -subj /CN=picsou";
    List<String> command = new ArrayList<>(List.of(request.split(" ")));
    command.addAll(List.of("-keyout", key.toString(), "-out", certificate.toString()));
    new ServerProcess("openssl", Host.loopback("openssl"), directory.resolve("openssl.out"))
        .run(command, Duration.ofMinutes(1));
    return (Files.readString(key) + Files.readString(certificate)).replace("\n", "");
  }

  @Override
  public String name() {
    return vote ? NAME_WITH_VOTE : NAME;
  }

  private int senders() {
    return vote ? 3 : 2;
  }

  @Override
  public List<String> settings() {
    return List.of(
        senders() + " senders" + (vote ? ", of which 2 must agree on each line" : ""),
        options.receivers() + " receivers that call fsync after each batch",
        "an acknowledgment needs %s of them".formatted(options.quorum()),
        "picsou.sending.r=" + (vote ? 1 : 0),
        "picsou.compression=" + options.compression,
        secret == null ? "no TLS" : "mutual TLS");
  }

  @Override
  public Commands deploy(Path log, List<Path> copies, Path directory) throws IOException {
    Map<String, String> link = link(copies.size());
    List<List<String>> senders = new ArrayList<>();
    for (int i = 0; i < senders(); i++) {
      Map<String, String> reader = file(log);
      reader.put("rsm.id", "a");
      senders.add(
          run(directory.resolve("sender-" + i), "File", reader, "Picsou", replica(link, i)));
    }
    List<List<String>> receivers = new ArrayList<>();
    for (int i = 0; i < copies.size(); i++) {
      Path files = directory.resolve("receiver-" + i);
      receivers.add(run(files, "Picsou", replica(link, i), "File", file(copies.get(i))));
    }
    return new Commands(senders, receivers);
  }

  private Map<String, String> link(int receivers) {
    Map<String, String> link = new HashMap<>();
    link.put("picsou.link.id", "a-to-b");
    link.put("picsou.sending.cluster", "a");
    link.put(
        "picsou.sending.replicas",
        IntStream.range(0, senders()).mapToObj(String::valueOf).collect(joining(",")));
    link.put("picsou.sending.r", vote ? "1" : "0");
    link.put("picsou.receiving.cluster", "b");
    link.put(
        "picsou.receiving.replicas",
        IntStream.range(0, receivers)
            .mapToObj(i -> i + "@127.0.0.1:" + LocalPorts.next())
            .collect(joining(",")));
    link.put("picsou.compression", options.compression.name());
    if (secret != null) {
      link.put("picsou.secret", secret);
    }
    return link;
  }

  private static Map<String, String> replica(Map<String, String> link, int id) {
    Map<String, String> settings = new HashMap<>(link);
    settings.put("picsou.replica.id", String.valueOf(id));
    return settings;
  }

  private static Map<String, String> file(Path path) {
    return new HashMap<>(Map.of("file.path", path.toString(), "file.format", "lines"));
  }

  /** Writes the files of one replica's two connectors, and returns the command that runs them. */
  private static List<String> run(
      Path directory,
      String sourceType,
      Map<String, String> source,
      String sinkType,
      Map<String, String> sink)
      throws IOException {
    Files.createDirectory(directory);
    source.putAll(
        Map.of("name", "source", "connector.class", sourceType + "Source", "topic", "log"));
    sink.putAll(Map.of("name", "sink", "connector.class", sinkType + "Sink", "topics", "log"));
    return List.of(
        "run",
        Replicator.write(directory.resolve("source.properties"), source),
        Replicator.write(directory.resolve("sink.properties"), sink),
        "--offsets",
        directory.resolve("offsets").toString(),
        "--until-failure");
  }

  /** Receivers count only what the senders have sent, and not what they forward to each other. */
  @Override
  public double crossedBytes(double received) {
    return received;
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return name();
  }
}
