package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two instances as services, with all their options in a file: one works, the other takes over. */
@Tag("slow")
class MirrorServiceIT {
  private static final Pattern ADDRESS = Pattern.compile("listening at (\\S+)");

  @TempDir private Path directory;
  private final HttpClient http = HttpClient.newHttpClient();

  private PicsouProcess start(Path options) throws IOException {
    return PicsouProcess.start(directory, List.of("mirror", "--config", options.toString()));
  }

  private HttpResponse<String> get(PicsouProcess process, String path)
      throws IOException, InterruptedException {
    Matcher address = ADDRESS.matcher(process.output());
    process.awaitThat("an address", () -> address.reset(process.output()).find());
    URI uri = URI.create("http://" + address.group(1) + path);
    return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }

  private void awaitReady(PicsouProcess process, String state) {
    process.awaitThat(
        state,
        () -> {
          HttpResponse<String> answer = get(process, "/readyz");
          return answer.statusCode() == 200 && answer.body().startsWith(state);
        });
  }

  @Test
  void reportsItsStateAndLogsOnlyChanges() throws Exception {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient source = new EtcdClient(a.endpoint(0))) {
      source.put("k", "1");
      Path options =
          Files.write(
              directory.resolve("mirror.properties"),
              List.of("from=" + a.endpoints(), "to=" + b.endpoints(), "listen=127.0.0.1:0"));
      try (PicsouProcess first = start(options)) {
        awaitReady(first, "following");
        try (PicsouProcess second = start(options)) {
          awaitReady(second, "waiting to take over");
          assertThat(get(first, "/metrics").body()).contains("picsou_mirror_keys_written_total 1");
          assertThat(first.stop()).isZero();
          awaitReady(second, "following");
          assertThat(second.stop()).isZero();
          assertThat(first.output().lines()).hasSizeLessThan(5);
        }
      }
    }
  }
}
