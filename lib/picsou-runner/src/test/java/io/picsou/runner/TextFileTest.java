package io.picsou.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
  private static final String TEXT = "name=caf\u00e9\r\n# \u2026\r\ntopic=log\r\n";

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void nameFile() {
    file = directory.resolve("a.properties");
  }

  private void write(String text, Charset charset) throws IOException {
    Files.write(file, text.getBytes(charset));
  }

  private void assertRefused(String... words) {
    assertThatThrownBy(() -> ConnectorFile.read(file))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void aMarkedEncodingIsDecoded() throws IOException {
    Map<String, String> settings = Map.of("name", "caf\u00e9", "topic", "log");
    write(TEXT, UTF_8);
    assertThat(ConnectorFile.read(file).settings()).isEqualTo(settings);
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      write("\uFEFF" + TEXT, charset);
      assertThat(ConnectorFile.read(file).settings()).as(charset.name()).isEqualTo(settings);
    }
  }

  @Test
  void anUnmarkedEncodingIsAnErrorWithLineAndRemedy() throws IOException {
    write("topic=log\nname=caf\u00e9\n", ISO_8859_1);
    assertRefused(file + ", line 2: byte E9 is not UTF-8", "save it as UTF-8");
    write("name=x\n", UTF_16LE);
    assertRefused(file + ", line 1: there is a zero byte", "save it as UTF-8");
    Files.write(file, new byte[] {-1, -2, 'a', 0, 'b'});
    assertRefused("line 1: byte 62 is not UTF-16LE");
  }

  @Test
  void aBackslashThatStartsNoEscapeIsNamedWithItsLine() throws IOException {
    write("name=\\u0041\nfile.path=C:\\\\useful\nkey=C:\\users\n", UTF_8);
    assertRefused(file + ", line 3: \\u needs four hexadecimal digits");
  }

  @Test
  void anEmptyFileIsEmpty() throws IOException {
    write("", UTF_8);
    assertThat(TextFile.read(file)).isEmpty();
  }
}
