package io.picsou.testkit;

import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The workers of one Connect cluster in distributed mode. Each worker is named after its host, and
 * logs to {@code DIRECTORY/NAME.log}. Thread-safe.
 */
public final class ConnectWorkers extends Servers {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final String MAIN = "org.apache.kafka.connect.cli.ConnectDistributed";

  private final Jvm jvm;
  private final Map<?, ?> settings;
  private final List<String> urls = new ArrayList<>();

  /**
   * Defines one worker per host and allocates its REST port, but does not start it.
   *
   * @param jvm launches the workers; its class path must include Kafka's jars
   * @param settings the configuration of every worker, in which {@code listeners} is replaced
   */
  public ConnectWorkers(Path directory, List<Host> hosts, Jvm jvm, Map<?, ?> settings) {
    this.jvm = jvm;
    this.settings = Map.copyOf(settings);
    for (Host host : hosts) {
      urls.add("http://" + host.address() + ":" + LocalPorts.next());
      Path log = directory.toAbsolutePath().resolve(host.name() + ".log");
      processes.add(new ServerProcess("Connect worker " + host.name(), host, log));
    }
  }

  /** Unpacks a plugin archive into a directory of {@code plugin.path}, as an operator does. */
  public static void unpack(Path archive, Path pluginPath) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = pluginPath.resolve(entry.getName());
        if (!target.normalize().startsWith(pluginPath.normalize())) {
          throw new IOException("entry " + entry.getName() + " leaves the archive's directory");
        }
        if (!entry.isDirectory()) {
          Files.createDirectories(target.getParent());
          Files.copy(zip, target);
        }
      }
    }
  }

  /** Returns the URL of each worker's REST API. */
  public List<String> urls() {
    return List.copyOf(urls);
  }

  @Override
  public void start(int worker) throws IOException {
    ServerProcess process = process(worker);
    Map<Object, Object> config = new HashMap<>(settings);
    config.put("listeners", urls.get(worker));
    Path file = process.log().resolveSibling(process.host().name() + ".properties");
    write(file, config);
    process.start(jvm.command(MAIN, List.of(file.toString())));
  }

  /** Waits until every worker answers requests about connectors. */
  public void awaitReady() throws IOException, InterruptedException {
    awaitHttp(START_TIMEOUT, worker -> urls.get(worker) + "/connectors");
  }
}
