package io.picsou.standby.pair.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.picsou.standby.pair.rest.RestResponse.Offset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RestResponseTest {
  /** Each is a path into a response. An empty name stands for an array. */
  private static final List<String> PATHS =
      List.of(
          "offsets//offset/seq",
          "offsets//partition/rsm",
          "c/info/config/name",
          "c/status/tasks//trace",
          "c/status/connector/state",
          "configs//value/errors/",
          "/class",
          "message",
          "version");

  private static final List<String> VALUES =
      List.of("null", "1", "1e99", "\"\"", "\"a\\nb\"", "[]", "{}", "[null]", "<html>", "");

  @Test
  void offsetsHaveLongsAndOmitDeletedOnes() {
    String body =
        """
        {"offsets": [
          {"partition": {"rsm": "a"}, "offset": {"seq": 7}, "newer": true},
          {"partition": {"rsm": "a/1"}, "offset": null}]}
        """;
    assertThat(new RestResponse(200, body).offsets())
        .hasValue(List.of(new Offset(Map.of("rsm", "a"), Map.of("seq", 7L))));
  }

  @Test
  void anyValueMayHaveAnotherType() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      String[] path = PATHS.get(random.nextInt(PATHS.size())).split("/", -1);
      String body = VALUES.get(random.nextInt(VALUES.size()));
      for (int depth = random.nextInt(path.length + 1) - 1; depth >= 0; depth--) {
        body = path[depth].isEmpty() ? "[" + body + "]" : "{\"" + path[depth] + "\":" + body + "}";
      }
      RestResponse response = new RestResponse(200, body);
      assertThatCode(
              () -> {
                response.offsets();
                response.connectors(response);
                response.invalidSettings();
                response.plugins();
                response.worker();
                response.error();
              })
          .as(body)
          .doesNotThrowAnyException();
    }
  }
}
