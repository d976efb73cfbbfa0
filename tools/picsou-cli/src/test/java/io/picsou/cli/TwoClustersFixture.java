package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts two etcd clusters of one member for each test, and runs commands in the test's JVM. */
abstract class TwoClustersFixture {
  @TempDir Path directory;
  EtcdCluster clusterA;
  EtcdCluster clusterB;
  EtcdClient clientA;
  EtcdClient clientB;
  String a;
  String b;

  @BeforeEach
  void startClusters() {
    clusterA = EtcdCluster.start(directory.resolve("a"), 1);
    clusterB = EtcdCluster.start(directory.resolve("b"), 1);
    clientA = clusterA.client(0);
    clientB = clusterB.client(0);
    a = clusterA.endpoints();
    b = clusterB.endpoints();
  }

  @AfterEach
  void stopClusters() {
    clientA.close();
    clientB.close();
    clusterA.close();
    clusterB.close();
  }

  /** Runs a command, checks its exit code, and returns its output. */
  static String picsou(int exitCode, String... arguments) {
    return picsou(line -> {}, exitCode, arguments);
  }

  /** Runs a command, which waits while the listener handles a line of its output. */
  static String picsou(Consumer<String> listener, int exitCode, String... arguments) {
    StringWriter output =
        new StringWriter() {
          @Override
          public void write(String text, int offset, int length) {
            super.write(text, offset, length);
            listener.accept(text);
          }
        };
    PrintWriter writer = new PrintWriter(output, true);
    int actual = Picsou.commandLine().setOut(writer).setErr(writer).execute(arguments);
    assertThat(actual).as("%s%n%s", List.of(arguments), output).isEqualTo(exitCode);
    return output.toString();
  }
}
