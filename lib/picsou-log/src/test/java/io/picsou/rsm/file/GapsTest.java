package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.rsm.RsmException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Log files in which entries are missing before the start of a snapshot. */
class GapsTest {
  private static final long START = 1_700_000_000_000_000L;
  private static final int VERSION_AT = 11;

  @TempDir Path directory;
  private Path log;
  private final List<Entry> before = Logs.entries(1, 20, new Random(1));
  private final List<Entry> afterGap = new ArrayList<>();

  @BeforeEach
  void write() {
    log = directory.resolve("log");
    afterGap.add(new Entry(START, null, new byte[9], List.of(new Header(Entry.START, null))));
    afterGap.addAll(Logs.entries(START + 1, 20, new Random(2)));
    Logs.write(log, before);
  }

  private void append(List<Entry> entries) {
    try (FileApplier applier = FileApplier.open(log)) {
      applier.apply(Frame.of(entries));
      applier.flush();
    }
  }

  private List<Long> read(long after, long offset) throws InterruptedException {
    try (FileLogReader reader =
        FileLogReader.open(log, after, offset, FileLogReader.IfMissing.FAIL)) {
      return Logs.readAll(reader, 1 << 20).stream().map(Entry::sequence).toList();
    }
  }

  private static List<Long> sequences(List<Entry> entries) {
    return entries.stream().map(Entry::sequence).toList();
  }

  @Test
  void aSnapshotMayStartAfterAGap() throws Exception {
    assertThat(Files.readAllBytes(log)[VERSION_AT]).isEqualTo((byte) 1);
    append(afterGap);
    append(afterGap);
    append(Logs.entries(START + 21, 1, new Random(3)));

    List<Long> all = new ArrayList<>(sequences(before));
    all.addAll(sequences(afterGap));
    all.add(START + 21);
    assertThat(read(0, 0)).isEqualTo(all);
    assertThat(read(20, 0)).isEqualTo(all.subList(20, all.size()));
    assertThat(read(START + 5, 0)).first().isEqualTo(START + 6);
    assertThat(Files.readAllBytes(log)[VERSION_AT]).isEqualTo((byte) 2);
    LogReport report = LogFiles.verify(log);
    assertThat(report.isIntact()).isTrue();
    assertThat(report.entries()).isEqualTo(42);
    assertThat(report.first()).isEqualTo(1);
    assertThat(report.last()).isEqualTo(START + 21);
  }

  @Test
  void otherEntriesMayNotFollowAGap() {
    assertThatExceptionOfType(RsmException.class)
        .isThrownBy(() -> append(afterGap.subList(1, 3)))
        .withMessageContaining("must continue the log");
  }

  /**
   * The records after the gap have far higher sequence numbers than the size of the file would
   * suggest.
   */
  @Test
  void corruptionBeforeAGapIsNotATornTail() throws Exception {
    append(afterGap);
    byte[] bytes = Files.readAllBytes(log);
    bytes[Logs.ends(before).get(20) + 30] ^= 1;
    Files.write(log, bytes);
    Files.deleteIfExists(directory.resolve("log.checkpoint"));
    assertThat(LogFiles.verify(log).damage()).isPresent();
    assertThatExceptionOfType(CorruptLogException.class).isThrownBy(() -> FileApplier.open(log));
  }
}
