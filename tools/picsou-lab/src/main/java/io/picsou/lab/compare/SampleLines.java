package io.picsou.lab.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Generates JSON lines of one size, with a counter, random numbers and words from a list of 300.
 * They compress to about a third, and are the same in every run. Not thread-safe.
 */
final class SampleLines {
  static final int MIN_BYTES = 80;

  private static final int WORDS = 300;
  private static final String END = "\"}\n";

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<String> words = IntStream.range(0, WORDS).mapToObj(this::word).toList();
  private final int bytes;
  private long count;

  /** The size includes the line feed. */
  SampleLines(int bytes) {
    this.bytes = bytes;
  }

  private String word(int index) {
    StringBuilder word = new StringBuilder();
    random.ints(3 + index % 8, 'a', 'z' + 1).forEach(word::appendCodePoint);
    return word + " ";
  }

  byte[] next() {
    count++;
    StringBuilder line = new StringBuilder(bytes + 16);
    line.append("{\"order\":").append(count);
    line.append(",\"customer\":").append(random.nextInt(1_000_000));
    line.append(",\"amount\":").append(random.nextInt(100_000)).append(",\"note\":\"");
    while (line.length() < bytes) {
      line.append(words.get(random.nextInt(WORDS)));
    }
    line.setLength(bytes - END.length());
    return line.append(END).toString().getBytes(US_ASCII);
  }
}
