package io.picsou.log.digest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.proof.Ed25519;
import io.picsou.log.digest.LogIndex.Extent;
import io.picsou.log.digest.LogSnapshot.Anchor;
import io.picsou.log.digest.LogSnapshot.Part;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class LogIndexTest {
  private static final BigInteger PRIME = BigInteger.TWO.pow(61).subtract(BigInteger.ONE);
  private static final PrefixHash HASHING = new PrefixHash(0x1234_5678_9abc_def1L);

  @Property(seed = "1", tries = 200)
  void aRangeHasTheSameHashWhereverTheFilesAreCut(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    List<String> lines =
        IntStream.range(0, 1 + random.nextInt(60))
            .mapToObj(i -> "x".repeat(random.nextInt(random.nextInt(20) == 0 ? 400_000 : 4)))
            .toList();
    byte[] text = (String.join("\n", lines) + "\nrest").getBytes(UTF_8);
    int deleted = random.nextInt(1_000);
    int anchored = 1 + random.nextInt(lines.size());
    long anchorByte = lines.stream().limit(anchored).mapToLong(line -> line.length() + 1).sum();
    List<Part> parts = new ArrayList<>();
    for (int from = 0, to; from < text.length; from = to) {
      to = Math.min(text.length, from + random.nextInt(text.length / 2 + 2));
      boolean hasAnchor = from < anchorByte && anchorByte <= to;
      parts.add(
          part(
              Arrays.copyOfRange(text, from, to),
              hasAnchor ? new Anchor(deleted + anchored, anchorByte - from) : null));
    }
    PrefixHash hashing = new PrefixHash(random.nextLong());
    int before = random.nextInt(lines.size());
    int last = before + 1 + random.nextInt(lines.size() - before);

    try (LogIndex index = new LogIndex(text(parts), hashing, 1 + random.nextInt(50), read -> {})) {
      assertThat(index.read()).isEqualTo(new Extent(deleted + 1, deleted + lines.size(), 4));
      SortedMap<Long, Long> hashes =
          index.hashesAfter(entries(deleted - 1, deleted + before, deleted + last, 5_000));

      assertThat(hashes).hasSize(2);
      assertThat(
              hashing.ofRange(
                  hashes.get(hashes.firstKey()), hashes.get(hashes.lastKey()), last - before))
          .isEqualTo(polynomial(lines.subList(before, last), hashing.key()));
    }
  }

  private static long polynomial(List<String> lines, long key) {
    BigInteger sum = BigInteger.ZERO;
    for (String line : lines) {
      BigInteger digest = new BigInteger(1, Ed25519.sha256().digest(line.getBytes(UTF_8)));
      sum = sum.multiply(BigInteger.valueOf(key)).add(digest.shiftRight(256 - 61)).mod(PRIME);
    }
    return sum.longValueExact();
  }

  @Test
  void aLogIsReadOnceAndALookupReadsLittle() throws IOException {
    byte[] text = "0123456789abcde\n".repeat(500_000).getBytes(UTF_8);
    AtomicLong read = new AtomicLong();
    try (LogIndex index =
        new LogIndex(text(List.of(part(text, new Anchor(0, 0)))), HASHING, 1, read::addAndGet)) {
      assertThat(index.read().last()).isEqualTo(500_000);
      assertThat(read).hasValue(text.length);

      assertThat(index.hashesAfter(entries(0, 400_001, 500_000))).hasSize(3);
      assertThat(read.get()).isLessThan(text.length + text.length / 16);
    }
  }

  @Test
  void theLinesOfAFileThatIsDeletedMeanwhileAreLeftOut() throws IOException {
    Part deleted =
        new Part(
            "deleted",
            () -> {
              throw new NoSuchFileException("deleted");
            },
            2,
            2,
            new Anchor(1, 0));
    List<Part> parts =
        List.of(part("a\n", new Anchor(0, 0)), deleted, part("c\nd\n", new Anchor(2, 0)));

    try (LogIndex index = new LogIndex(text(parts), HASHING, 1, read -> {})) {
      assertThat(index.read()).isEqualTo(new Extent(3, 4, 0));
    }
  }

  @Test
  void linesBeforeTheBeginningOfTheLogAreLeftOut() throws IOException {
    List<Part> parts = List.of(part("old\nold\na\nb\n", new Anchor(1, 10)));

    try (LogIndex index = new LogIndex(text(parts), HASHING, 100, read -> {})) {
      assertThat(index.read()).isEqualTo(new Extent(1, 2, 0));
      SortedMap<Long, Long> hashes = index.hashesAfter(entries(0, 2));
      assertThat(HASHING.ofRange(hashes.get(0L), hashes.get(2L), 2))
          .isEqualTo(polynomial(List.of("a", "b"), HASHING.key()));
    }
  }

  @Test
  void anAnchorThatEndsNoLineIsAnError() throws IOException {
    try (LogIndex index =
        new LogIndex(text(List.of(part("abc\n", new Anchor(7, 2)))), HASHING, 1, read -> {})) {
      assertThatThrownBy(index::read).hasMessageContaining("has changed");
    }
  }

  private static SortedSet<Long> entries(long... numbers) {
    return new TreeSet<>(Arrays.stream(numbers).boxed().toList());
  }

  private static LogSnapshot text(List<Part> parts) {
    return new LogSnapshot(parts, /* isText= */ true, () -> {});
  }

  private static Part part(String text, Anchor anchor) {
    return part(text.getBytes(UTF_8), anchor);
  }

  private static Part part(byte[] bytes, Anchor anchor) {
    return new Part(
        "file", () -> new ByteArrayInputStream(bytes), bytes.length, bytes.length, anchor);
  }
}
