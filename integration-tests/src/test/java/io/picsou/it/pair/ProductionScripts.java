package io.picsou.it.pair;

import com.google.common.collect.Lists;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the scripts of examples/production. A failure has the end of their output. */
record ProductionScripts(Path directory) {
  static final Path EXAMPLES = TestFiles.examples().resolve("production");

  /** Returns the output. */
  String run(String script, String... arguments) throws IOException, InterruptedException {
    return exec(Lists.asList(EXAMPLES.resolve(script).toString(), arguments));
  }

  String exec(List<String> words) throws IOException, InterruptedException {
    String path =
        "PATH=%s:%s:%s"
            .formatted(
                EtcdCluster.program("etcdctl").getParent(),
                Path.of(System.getProperty("java.home"), "bin"),
                System.getenv("PATH"));
    List<String> command = new ArrayList<>(List.of("env", path));
    command.addAll(words);
    Path log = directory.resolve("script.log");
    Files.deleteIfExists(log);
    new ServerProcess(words.get(0), Host.loopback("script"), log)
        .run(command, Duration.ofMinutes(5));
    return Files.readString(log);
  }

  void bumpMember(EtcdCluster cluster, int member, Path snapshot, long revisions, String wal)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(List.of(snapshot.toString(), Long.toString(revisions)));
    arguments.addAll(cluster.restoreFlags(member));
    arguments.add("--wal-dir=" + wal);
    run("bump-member.sh", arguments.toArray(String[]::new));
  }
}
