package io.picsou.lab.demo.etcd;

import io.picsou.common.connect.PluginVersion;
import io.picsou.lab.demo.KafkaLibs;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.testkit.InstalledProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The absolute paths of the programs and archives that the demo runs. */
public record Installation(
    Path kafkaLibs, Path etcd, Path etcdctl, Path launcher, List<Path> plugins) {
  /** The launcher sets this property to its directory, in a checkout or a release archive. */
  private static final String HOME = "picsou.home";

  private static final Pattern TOO_OLD =
      Pattern.compile("(?im)^etcd(?:ctl)? version:? ((?:2|3\\.[0-3])\\.\\S+)");
  private static final long VERSION_TIMEOUT_SECONDS = 10;

  /**
   * Finds everything, or says in one line what to install.
   *
   * @param kafkaLibs null if the user has named no Kafka installation
   */
  public static Installation find(Path kafkaLibs) throws IOException, InterruptedException {
    if (kafkaLibs == null
        || !KafkaLibs.has(kafkaLibs, "kafka_*.jar")
        || !KafkaLibs.has(kafkaLibs, "connect-runtime*.jar")) {
      throw missing(
          (kafkaLibs == null ? "" : kafkaLibs + " lacks the jars of a broker or a worker. ")
              + "Set KAFKA_HOME to an installation of Kafka 3.7 or newer"
              + " (https://kafka.apache.org/downloads), or --kafka-libs to its libs directory.");
    }
    Path home = home();
    return new Installation(
        kafkaLibs.toAbsolutePath(),
        program("etcd"),
        program("etcdctl"),
        home.resolve("picsou"),
        List.of(plugin(home, "picsou-connect-source"), plugin(home, "picsou-connect-sink")));
  }

  /** Returns the directory of the launcher. */
  public static Path home() {
    if (System.getProperty(HOME) == null) {
      throw missing("Start this command with the picsou script, which knows where its files are.");
    }
    return Path.of(System.getProperty(HOME));
  }

  private static Path program(String name) throws IOException, InterruptedException {
    String problem =
        "There is no %s on PATH. Install etcd 3.4 or newer, such as with 'apt-get install etcd-server etcd-client' or 'brew install etcd'."
            .formatted(name);
    Path program =
        InstalledProgram.onPath(name).orElseThrow(() -> missing(problem)).toAbsolutePath();
    refuseOldVersion(program);
    return program;
  }

  /** etcdctl has this option only in version 2 of its API, which is its default before 3.4. */
  static void refuseOldVersion(Path program) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(program.toString(), "--version")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (process.waitFor(VERSION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        Matcher old =
            TOO_OLD.matcher(
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        if (old.find()) {
          throw missing(
              "%s has version %s. Put etcd 3.4 or newer first on PATH (https://github.com/etcd-io/etcd/releases)."
                  .formatted(program, old.group(1)));
        }
      }
    } finally {
      process.destroyForcibly();
    }
  }

  private static Path plugin(Path home, String module) {
    boolean isCheckout = Files.isDirectory(home.resolve(module));
    Path archive =
        home.resolve(isCheckout ? module + "/target" : "plugins")
            .resolve("%s-%s-plugin.zip".formatted(module, PluginVersion.current()));
    if (!Files.isRegularFile(archive)) {
      String remedy = isCheckout ? "Run 'make build'." : "Unpack the whole release archive.";
      throw missing("There is no %s. %s".formatted(archive, remedy));
    }
    return archive;
  }

  private static InvalidConfigurationException missing(String problem) {
    return new InvalidConfigurationException(List.of(problem));
  }
}
