package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.rsm.EntryApplier;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A copy accepts its own log from any entry, and no other log. */
class DuplicateCheckTest {
  @TempDir Path directory;

  private EntryApplier open(String format, long segmentBytes) {
    Map<String, Object> settings =
        Map.of(
            "file.path",
            directory.resolve("copy").toString(),
            "file.format",
            format,
            "file.segment.bytes",
            segmentBytes);
    return new FileConfig(new AbstractConfig(FileConfig.applierSettings(), settings, false))
        .openApplier();
  }

  private static Entry entry(long sequence, String payload) {
    return Entry.of(sequence, payload.getBytes(UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"lines, 0", "records, 0", "records, 300000"})
  void findsAnyDifferenceInRandomReplays(String format, long segmentBytes) throws Exception {
    Random random = new Random(1);
    List<Entry> log =
        LongStream.rangeClosed(1, 400)
            .mapToObj(k -> entry(k, "x".repeat(k == 99 ? 600_000 : random.nextInt(3) * 3_000)))
            .toList();
    int held = 0;
    for (int restart = 0; restart < 8; restart++) {
      try (EntryApplier copy = open(format, segmentBytes)) {
        for (int step = 0; step < 12; step++) {
          int from = step % 3 == 0 ? Math.max(0, held - 2) : random.nextInt(held + 1);
          int to = Math.min(log.size(), from + 1 + random.nextInt(20));
          if (from < held) {
            int changed = from + random.nextInt(Math.min(to, held) - from);
            List<Entry> other = new ArrayList<>(log);
            other.set(changed, entry(changed + 1L, "other"));
            assertThatThrownBy(() -> copy.apply(Frame.of(other.subList(from, to))))
                .hasMessageContainingAll("another log", "entry " + (changed + 1) + " ");
          }
          copy.apply(Frame.of(log.subList(from, to)));
          held = Math.max(held, to);
        }
        copy.apply(Frame.of(log.subList(0, held)));
        copy.flush();
        assertThat(copy.applied()).isEqualTo(held);
      }
    }
  }

  @Test
  void aTrimmedCopyKnowsItsFirstEntry() throws Exception {
    try (EntryApplier copy = open("records", 1)) {
      Frame log = Logs.frame(1, 5, 1);
      copy.apply(log.slice(1, 4));
      copy.flush();
      LogFiles.trim(directory.resolve("copy"), 4, 0);

      assertThatThrownBy(() -> copy.apply(Logs.frame(1, 2, 2))).hasMessageContaining("entry 1 ");
      assertThatThrownBy(() -> copy.apply(Logs.frame(2, 5, 2))).hasMessageContaining("entry 4 ");
      copy.apply(log);
      copy.flush();
      assertThat(copy.applied()).isEqualTo(5);
    }
  }

  @Test
  void textSegmentsMayBeCompressedInAnyOrder() throws Exception {
    List<Entry> log = LongStream.rangeClosed(1, 9).mapToObj(k -> entry(k, "" + k)).toList();
    List<Entry> other = new ArrayList<>(log);
    other.set(6, entry(7, "other"));
    try (EntryApplier copy = open("lines", 4)) {
      copy.apply(Frame.of(log.subList(0, 8)));
      copy.flush();
    }
    for (long base : new long[] {3, 5}) {
      Path segment = Segments.file(directory.resolve("copy"), base);
      Files.move(segment, Path.of(segment + ".gz"));
    }

    try (EntryApplier copy = open("lines", 4)) {
      assertThatThrownBy(() -> copy.apply(Frame.of(other)))
          .hasMessageContainingAll("entry 7 ", "damaged", "another log");
      copy.apply(Frame.of(log.subList(3, 5)));
      copy.apply(Frame.of(log));
      copy.flush();
      assertThat(copy.applied()).isEqualTo(9);
    }
  }

  @Test
  void commitProofsMayDiffer() throws Exception {
    try (EntryApplier copy = open("records", 0)) {
      for (int size = 1; size <= 2; size++) {
        copy.apply(
            Frame.of(
                List.of(
                    new Entry(
                        1,
                        null,
                        new byte[1],
                        List.of(new Header("picsou.proof", new byte[size]))))));
      }
      copy.flush();
      assertThat(copy.applied()).isEqualTo(1);
    }
  }

  @Test
  void aRecordInsideAPayloadIsNoEntry() throws Exception {
    byte[] nested =
        ByteBuffer.allocate(400_000).put(399_000, EntryCodec.encode(entry(2, "nested"))).array();
    Frame log = Frame.of(List.of(Entry.of(1, nested), entry(2, "real")));
    try (EntryApplier copy = open("records", 0)) {
      copy.apply(log);
      copy.apply(log.slice(2, 2));
      copy.flush();
      assertThat(copy.applied()).isEqualTo(2);
    }
  }
}
