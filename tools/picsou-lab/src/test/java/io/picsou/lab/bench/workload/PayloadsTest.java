package io.picsou.lab.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

class PayloadsTest {
  private static final int REVISIONS = 3_418;

  /** Compresses payloads as one stream, with a window that is larger than all of them. */
  private static int compressedBytes(Payloads payloads, LongStream sequences) throws IOException {
    LZMA2Options options = new LZMA2Options(1);
    options.setDictSize(8 << 20);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new XZOutputStream(compressed, options)) {
      for (long sequence : sequences.toArray()) {
        out.write(payloads.of(sequence));
      }
    }
    return compressed.size();
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 100_000})
  @Tag("slow")
  void randomPayloadsAreIncompressibleTogether(int bytes) throws IOException {
    int total = 4_000_000;

    assertThat(compressedBytes(Payloads.random(bytes), LongStream.rangeClosed(1, total / bytes)))
        .isGreaterThanOrEqualTo(total);
  }

  @Test
  void theHistoryHasItsStatedMeanSize() {
    Payloads history = Payloads.kubernetes();

    assertThat(
            LongStream.rangeClosed(1, REVISIONS)
                .map(k -> history.of(k).length)
                .average()
                .orElseThrow())
        .isCloseTo(history.bytes(), within(0.5));
  }

  /** One of nine connections carries every ninth entry, and may get the same ones again. */
  @Test
  void aRepetitionOfTheHistoryCostsAsMuchAsTheFirst() throws IOException {
    Payloads history = Payloads.kubernetes();
    int once = compressedBytes(history, everyNinth(0));

    int twice = compressedBytes(history, LongStream.concat(everyNinth(0), everyNinth(1)));

    assertThat(history.of(REVISIONS + 1)).hasSameSizeAs(history.of(1));
    assertThat(twice / (double) once).isCloseTo(2, within(0.1));
  }

  private static LongStream everyNinth(long repetition) {
    return LongStream.range(0, REVISIONS / 9).map(i -> repetition * REVISIONS + 9 * i + 1);
  }

  @Test
  void aReaderReturnsThePayloadsInRunsOfAnySize() {
    for (Payloads payloads :
        List.of(Payloads.kubernetes(), Payloads.random(0), Payloads.random(101))) {
      long next = REVISIONS - 20;
      try (PayloadReader reader = new PayloadReader(payloads, next - 1)) {
        for (int maxBytes : new int[] {1, 5_000, 1 << 20}) {
          Frame run = reader.read(maxBytes, Duration.ZERO);
          assertThat(run.count() == 1 || run.sizeBytes() <= maxBytes).isTrue();
          for (Entry entry : Frame.verified(run.bytes()).entries()) {
            assertThat(entry.sequence()).isEqualTo(next);
            assertThat(entry.payload()).isEqualTo(payloads.of(next++));
          }
          assertThat(run.last()).isEqualTo(next - 1);
        }
      }
    }
  }
}
