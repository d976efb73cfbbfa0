package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.log.FileOffset;
import io.picsou.log.ReachedEnds;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader counts only the end of the whole log. */
class ReachedEndsTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aMissingLogAndABacklogHaveNoEnd(long segmentBytes, @TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("log");
    FileReaderOptions options = FileReaderOptions.forConnector(Disk.LOCAL, System::nanoTime);
    try (LogFollower reader =
        new LogFollower(log, FileFormat.RECORDS, FileOffset.after(0), options)) {
      assertThat(reader.poll(1)).isNull();
      try (FileLogAppender writer = FileLogAppender.open(log, segmentBytes, Disk.LOCAL)) {
        writer.append(Logs.frame(1, 5, 1));
        writer.force();
      }

      for (int entry = 1; entry <= 5; entry++) {
        assertThat(reader.reachedEnds().endsReached()).isZero();
        assertThat(reader.poll(1).last()).isEqualTo(entry);
      }
      assertThat(reader.poll(1)).isNull();

      assertThat(reader.reachedEnds()).isEqualTo(new ReachedEnds(2, 5));
    }
  }
}
