package io.picsou.lab.demo.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Jvm;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Two sites in one directory, with their pair file and a script that sets up a shell for them. */
final class Sandbox {
  static final String PREFIX = "/app/";

  private static final long POLL_MILLIS = 200;

  /** Kafka 4 logs with Log4j 2, and the jars that a checkout fetches with slf4j-simple. */
  private static final List<String> LOGGING =
      List.of(
          "-Dlog4j2.level=INFO",
          "-Dorg.slf4j.simpleLogger.showDateTime=true",
          "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");

  /** Kafka 3 logs nothing without this file on its class path. */
  private static final String LOG4J_PROPERTIES =
      """
      log4j.rootLogger=INFO, out
      log4j.appender.out=org.apache.log4j.ConsoleAppender
      log4j.appender.out.layout=org.apache.log4j.PatternLayout
      log4j.appender.out.layout.ConversionPattern=%d %p %c - %m%n
      """;

  final Path directory;
  final DemoSite a;
  final DemoSite b;
  private final Installation installation;
  private final Path pluginPath;

  /** The JVMs' temporary directory, in which killed ones leave their native libraries. */
  private final Path scratch;

  /** Allocates the ports, but writes and starts nothing. */
  Sandbox(Installation installation, Path directory) {
    this.installation = installation;
    this.directory = directory;
    pluginPath = directory.resolve("plugins");
    scratch = directory.resolve("tmp");
    List<String> options = new ArrayList<>(Jvm.SMALL);
    options.addAll(LOGGING);
    options.add("-Djava.io.tmpdir=" + scratch);
    Jvm jvm =
        new Jvm(installation.kafkaLibs().resolve("*") + File.pathSeparator + scratch, options);
    a = new DemoSite("a", directory, installation.etcd(), jvm, pluginPath);
    b = new DemoSite("b", directory, installation.etcd(), jvm, pluginPath);
  }

  List<DemoSite> sites() {
    return List.of(a, b);
  }

  /** Returns the script that both the demo's shell and the user's source. */
  Path environment() {
    return directory.resolve("env.sh");
  }

  /** Writes all files, and starts both sites. It registers no connector. */
  void start() throws IOException, InterruptedException {
    Files.writeString(Files.createDirectory(scratch).resolve("log4j.properties"), LOG4J_PROPERTIES);
    for (Path archive : installation.plugins()) {
      ConnectWorkers.unpack(archive, pluginPath);
    }
    List<String> pairFile = new ArrayList<>(List.of("etcd.include.prefixes=" + PREFIX));
    for (DemoSite site : sites()) {
      site.format();
      pairFile.addAll(site.pairFileLines());
    }
    Files.write(directory.resolve("pair.properties"), pairFile);
    writeEnvironment();
    DemoSite.start(sites());
  }

  private void writeEnvironment() throws IOException {
    Path bin = Files.createDirectory(directory.resolve("bin"));
    Files.createSymbolicLink(bin.resolve("picsou"), installation.launcher());
    Files.createSymbolicLink(bin.resolve("etcdctl"), installation.etcdctl());
    List<String> lines = new ArrayList<>();
    lines.add("DEMO=" + Shell.quote(directory));
    lines.add("DEMO_PID=" + ProcessHandle.current().pid());
    for (DemoSite site : sites()) {
      String name = site.name.toUpperCase(Locale.ROOT);
      lines.add(name + "=" + site.endpoints());
      lines.add("KAFKA_" + name + "=" + site.broker.bootstrap());
      lines.add("CONNECT_" + name + "=" + site.workers.urls().get(0));
    }
    // Free ports for links that the user registers with curl.
    lines.add("RECEIVERS=" + DemoSite.receiverPorts());
    lines.add("FILE_RECEIVER=127.0.0.1:" + LocalPorts.next());
    try (InputStream rest = Sandbox.class.getResourceAsStream("env.sh")) {
      lines.add(new String(rest.readAllBytes(), UTF_8));
    }
    Files.write(environment(), lines);
  }

  /**
   * Serves the shell function {@code site} until the thread is interrupted. The function leaves the
   * work to this process, so that restarted servers end with it too.
   */
  void serve() throws IOException, InterruptedException {
    while (true) {
      for (DemoSite site : sites()) {
        Path kill = site.directory.resolve("kill.request");
        if (Files.exists(kill)) {
          site.kill();
          Files.delete(kill);
        }
        Path start = site.directory.resolve("start.request");
        if (Files.exists(start)) {
          DemoSite.start(List.of(site));
          Files.delete(start);
        }
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
