package io.picsou.testkit;

import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The brokers of a new Kafka cluster, each of which is also a KRaft controller. A broker has its
 * files in {@code DIRECTORY/NAME}, where NAME is that of its host. Call {@link #configure} and
 * {@link #format} before the first start. Thread-safe.
 */
public final class KafkaBrokers extends Servers {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private final Jvm jvm;
  private final List<String> addresses = new ArrayList<>();
  private final List<String> controllers = new ArrayList<>();

  /** Allocates the ports of one broker on each host. The JVM must have Kafka's jars. */
  public KafkaBrokers(Path directory, List<Host> hosts, Jvm jvm) {
    this.jvm = jvm;
    for (Host host : hosts) {
      addresses.add(host.address() + ":" + LocalPorts.next());
      controllers.add(host.address() + ":" + LocalPorts.next());
      Path log = directory.toAbsolutePath().resolve(host.name()).resolve("output");
      processes.add(new ServerProcess("broker " + addresses.size(), host, log));
    }
  }

  /** Returns the addresses of all PLAINTEXT listeners, as {@code bootstrap.servers} takes them. */
  public String bootstrap() {
    return String.join(",", addresses);
  }

  /** Returns the default of a broker's setting {@code listeners}. */
  public String listeners(int broker) {
    return "PLAINTEXT://%s,CONTROLLER://%s"
        .formatted(addresses.get(broker), controllers.get(broker));
  }

  /** Returns a broker's configuration file. */
  public Path config(int broker) {
    return process(broker).log().resolveSibling("broker.properties");
  }

  /** Returns a broker's data directory. */
  public Path data(int broker) {
    return config(broker).resolveSibling("data");
  }

  /** Writes the configuration files, with settings that add to the defaults or override them. */
  public void configure(Map<String, String> overrides) throws IOException {
    String voters =
        IntStream.range(0, size())
            .mapToObj(i -> (i + 1) + "@" + controllers.get(i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < size(); i++) {
      Map<String, String> config = new HashMap<>();
      config.put("process.roles", "broker,controller");
      config.put("node.id", "" + (i + 1));
      config.put("controller.quorum.voters", voters);
      config.put("controller.listener.names", "CONTROLLER");
      config.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
      config.put("listeners", listeners(i));
      config.put("advertised.listeners", "PLAINTEXT://" + addresses.get(i));
      config.put("log.dirs", data(i).toString());
      config.put("offsets.topic.replication.factor", "" + Math.min(3, size()));
      config.put("auto.create.topics.enable", "false");
      config.putAll(overrides);
      write(config(i), config);
    }
  }

  /**
   * Formats the data directories. It is seconds faster than Kafka's own tool, which needs a JVM.
   */
  public void format() throws IOException {
    // A cluster ID is 16 bytes in URL-safe Base64.
    byte[] id = UUID.randomUUID().toString().substring(0, 16).getBytes(StandardCharsets.UTF_8);
    String clusterId = Base64.getUrlEncoder().withoutPadding().encodeToString(id);
    for (int i = 0; i < size(); i++) {
      write(
          data(i).resolve("meta.properties"),
          Map.of("version", "1", "cluster.id", clusterId, "node.id", "" + (i + 1)));
    }
  }

  @Override
  public void start(int broker) throws IOException {
    process(broker).start(jvm.command("kafka.Kafka", List.of(config(broker).toString())));
  }

  /** Waits until every broker accepts connections from clients. */
  public void awaitListening() throws IOException, InterruptedException {
    for (int i = 0; i < size(); i++) {
      URI address = URI.create("//" + addresses.get(i));
      await(i, START_TIMEOUT, () -> listens(address));
    }
  }

  private static boolean listens(URI address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(address.getHost(), address.getPort()), PROBE_TIMEOUT_MILLIS);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
