package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command as a user runs it, with real clusters. */
@Tag("slow")
@Tag("ci")
class MirrorCommandIT {
  @TempDir private Path directory;
  private EtcdCluster from;
  private EtcdCluster to;

  private PicsouProcess mirror(String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("mirror", from.endpoints(), to.endpoints()));
    arguments.addAll(List.of(options));
    return PicsouProcess.start(directory, arguments);
  }

  private void assertEnds(int code, String output, String... options) throws Exception {
    try (PicsouProcess process = mirror(options)) {
      int actual = process.awaitEnd();
      assertThat(process.output()).contains(output);
      assertThat(actual).isEqualTo(code);
    }
  }

  @Test
  void mirrorsComparesAndStops() throws Exception {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient source = new EtcdClient(a.endpoint(0));
        EtcdClient target = new EtcdClient(b.endpoint(0))) {
      from = a;
      to = b;
      source.put("k", "1");
      assertEnds(1, "no mirror in these keys", "--check");
      try (PicsouProcess process = mirror()) {
        process.awaitThat("a copy", () -> "1".equals(target.content().get("k")));
        assertThat(process.stop()).isZero();
      }
      assertEnds(0, "0 of 1 keys differ", "--check");
      target.put("k", "mine");
      assertEnds(1, "k has another value in the target", "--check");
      assertEnds(1, "--replace", "--until-synced");
      assertEnds(0, "", "--until-synced", "--replace");
      assertThat(target.content()).containsEntry("k", "1");
    }
  }
}
