package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16", "UTF-16LE"})
  void aFileInAnotherEncodingIsNamed(String encoding, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("secrets"), "key=grün");
    String reference = "${file:" + file + ":key}";
    assertThat(Secrets.resolve("etcd.password", reference, "")).isEqualTo("grün");

    Files.writeString(file, "key=grün", Charset.forName(encoding));
    assertThatThrownBy(() -> Secrets.resolve("etcd.password", reference, ""))
        .hasMessageContainingAll(file.toString(), "Save it as UTF-8");
  }
}
