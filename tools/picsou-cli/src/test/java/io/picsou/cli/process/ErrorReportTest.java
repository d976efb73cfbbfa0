package io.picsou.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErrorReportTest {
  @TempDir Path directory;

  /** Java's own message is the path alone. */
  @Test
  void saysWhatIsWrongWithAFile() {
    Path absent = directory.resolve("absent");

    assertThat(ErrorReport.describe(catchThrowable(() -> Files.readString(absent))))
        .isEqualTo(absent + ": no such file or directory");
    assertThat(ErrorReport.describe(catchThrowable(() -> Files.createDirectory(directory))))
        .isEqualTo(directory + ": already exists");
  }

  @Test
  void doesNotRepeatAMessage() {
    Throwable failure =
        new UncheckedIOException("cannot read a.log", new IOException("cannot read a.log"));

    assertThat(ErrorReport.describe(failure)).isEqualTo("cannot read a.log");
  }
}
