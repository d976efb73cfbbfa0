package io.picsou.connect.source.algorand;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlgodClientTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"round\": 7} | 7",
        "{\"round\": \"a\\/b\\u003d\"} | a/b=",
        "{\"inner\": {\"round\": 1}, \"round\": 2} | 2",
        "{\"inner\": [{\"round\": 1}]} |",
        "{\"round\": null} |",
        "{\"round\": |",
        "<html>\"round\": 7</html> |",
      })
  void readsTopLevelFieldsOnly(String json, String round) {
    assertThat(new AlgodClient.Response(200, json.getBytes(UTF_8)).field("round")).isEqualTo(round);
  }
}
