package io.picsou.etcd.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Administers a test cluster with etcd's own command-line tools. */
public final class Etcdctl {
  private static final int LIMIT_SECONDS = 60;

  /** The flags of etcdctl that correspond to the {@link EtcdConfig} settings. */
  private static final Map<String, String> FLAGS =
      Map.of(
          EtcdConfig.USER, "user",
          EtcdConfig.PASSWORD, "password",
          EtcdConfig.SSL_CA, "cacert",
          EtcdConfig.SSL_CERTIFICATE, "cert",
          EtcdConfig.SSL_KEY, "key");

  private Etcdctl() {}

  /** Takes a backup of a member that runs. */
  public static void save(EtcdCluster cluster, Path backup, String... flags) {
    Stream<String> words = Stream.of("snapshot", "save", backup.toString());
    ctl(cluster, Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
  }

  /**
   * Adds a user whose password is {@code secret}.
   *
   * @param written the prefixes of the keys that it may read and write
   * @param read the prefixes of the keys that it may only read
   */
  public static void addUser(
      EtcdCluster cluster, String name, List<String> written, List<String> read) {
    ctl(cluster, "user", "add", name + ":secret");
    ctl(cluster, "role", "add", name);
    written.forEach(each -> grant(cluster, name, "readwrite", each));
    read.forEach(each -> grant(cluster, name, "read", each));
    ctl(cluster, "user", "grant-role", name, name);
  }

  /** Replaces the permission of a role for a prefix. */
  public static void grant(EtcdCluster cluster, String role, String right, String prefix) {
    ctl(cluster, "role", "grant-permission", "--prefix", role, right, prefix);
  }

  /** Whether a cluster knows a user. */
  public static boolean hasUser(EtcdCluster cluster, String name) {
    return ctl(cluster, "user", "list").lines().anyMatch(name::equals);
  }

  /** Enables authentication. */
  public static void enableAuthentication(EtcdCluster cluster) {
    ctl(cluster, "user", "add", "root:secret");
    // This also gives root its role.
    ctl(cluster, "auth", "enable");
  }

  /** Restores a backup into the data directory of a stopped member. */
  static void restore(Path backup, Path data, List<String> flags) {
    delete(data);
    List<String> command = new ArrayList<>(restoring());
    command.addAll(List.of("snapshot", "restore", backup.toString(), "--data-dir=" + data));
    command.addAll(flags);
    run(command);
  }

  /** Whether this release of etcd can restore with {@code --bump-revision}. */
  public static boolean canBumpRevision() {
    List<String> command = new ArrayList<>(restoring());
    command.addAll(List.of("snapshot", "restore", "--help"));
    return run(command).contains("--bump-revision");
  }

  /** Returns the restore command. Newer releases of etcd have a separate program for it. */
  private static List<String> restoring() {
    try {
      return List.of(EtcdCluster.program("etcdutl").toString());
    } catch (IllegalStateException older) {
      return List.of(EtcdCluster.program("etcdctl").toString());
    }
  }

  /** Whether a cluster takes no writes because its quota is used up. */
  public static boolean isFull(EtcdCluster cluster) {
    return ctl(cluster, "alarm", "list").contains("NOSPACE");
  }

  /** Frees space in a full cluster whose history was compacted. */
  public static void makeRoom(EtcdCluster cluster) {
    for (int member = 0; member < cluster.size(); member++) {
      ctl(cluster, member, "defrag");
    }
    ctl(cluster, "alarm", "disarm");
  }

  public static String ctl(EtcdCluster cluster, String... words) {
    return ctl(cluster, 0, words);
  }

  private static String ctl(EtcdCluster cluster, int member, String... words) {
    List<String> command = new ArrayList<>();
    command.add(EtcdCluster.program("etcdctl").toString());
    command.addAll(List.of("--endpoints", cluster.endpoint(member)));
    command.addAll(List.of("--command-timeout=30s", "--dial-timeout=30s"));
    Map<String, String> settings = cluster.clientSettings();
    FLAGS.forEach((setting, flag) -> {
      if (settings.containsKey(setting)) {
        command.add("--" + flag + "=" + settings.get(setting));
      }
    });
    command.addAll(List.of(words));
    return run(command);
  }

  /** Runs a command to its end and returns what it printed. */
  static String run(List<String> command) {
    try {
      Path output = Files.createTempFile("command", ".log");
      try {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("ETCDCTL_API", "3");
        Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        boolean ended = process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
        String printed = Files.readString(output, StandardCharsets.UTF_8);
        if (!ended || process.exitValue() != 0) {
          process.destroyForcibly();
          throw new IllegalStateException(String.join(" ", command) + ": " + printed);
        }
        return printed;
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during " + command, e);
    }
  }

  /** Deletes the data of members that do not run any more. */
  public static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
