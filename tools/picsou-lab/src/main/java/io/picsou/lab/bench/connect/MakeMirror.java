package io.picsou.lab.bench.connect;

import io.picsou.testkit.Host;
import io.picsou.testkit.InstalledProgram;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Replicates etcd with {@code etcdctl make-mirror}. Not thread-safe. */
final class MakeMirror implements EtcdReplication {
  private static final String NAME = "etcdctl";

  private final ServerProcess process;
  private List<String> command = List.of();

  MakeMirror(Path directory) {
    process = new ServerProcess(NAME, Host.loopback(NAME), directory.resolve(NAME + ".log"));
  }

  @Override
  public void start(List<String> source, List<String> target) throws IOException {
    String program = InstalledProgram.find("etcd", NAME).toString();
    // The user's ETCDCTL_* variables are meant for other clusters.
    command =
        List.of("env", "-i", program, "--endpoints=" + source.get(0), "make-mirror", target.get(0));
    process.start(command);
  }

  @Override
  public Map<String, Long> pids() {
    return Map.of(NAME, process.pid());
  }

  @Override
  public String crash() throws IOException {
    process.close();
    process.start(command);
    return null;
  }

  @Override
  public void checkHealthy() throws IOException {
    process.requireAlive();
  }

  @Override
  public void close() {
    process.close();
  }
}
