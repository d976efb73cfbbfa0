package io.picsou.standby.pair.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.log.digest.LogIndex;
import io.picsou.log.digest.LogSnapshot;
import io.picsou.log.digest.PrefixHash;
import io.picsou.standby.pair.logs.DigestComparison.File;
import io.picsou.standby.pair.logs.DigestComparison.Range;
import io.picsou.standby.pair.logs.DigestComparison.Result;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class DigestComparisonTest {
  private static final PrefixHash HASHING = new PrefixHash(0x0fed_cba9_8765_4321L);

  private final IdentityHashMap<File, LogIndex> indexes = new IdentityHashMap<>();

  @Property(seed = "1", tries = 300)
  void itNamesTheFirstLineThatDiffersInACopyOrInAMinorityOfTheLogs(@ForAll long seed)
      throws Exception {
    indexes.clear();
    Random random = new Random(seed);
    int line = 100 + random.nextInt(700);
    List<String> wrong = lines(1_000);
    switch (random.nextInt(3)) {
      case 0 -> wrong.set(line - 1, "changed");
      case 1 -> wrong.remove(line - 1);
      default -> wrong.add(line - 1, wrong.get(line - 2));
    }
    int faulty = random.nextInt(4);
    List<File> files = new ArrayList<>();
    for (int index = 0; index < 4; index++) {
      int last = index == 3 ? 850 + random.nextInt(50) : 900 + random.nextInt(99);
      files.add(file(index == faulty ? wrong : lines(1_000), 1 + random.nextInt(90), last, 0));
    }

    Result result = compare(files.subList(0, 3), files.get(3));

    if (faulty == 3) {
      assertThat(result.difference()).hasValue(line);
    } else {
      assertThat(result.difference()).isEmpty();
      assertThat(result.outvoted()).isEqualTo(Map.of(faulty, (long) line));
      assertThat(result.equal()).singleElement().returns(files.get(3).extent().last(), Range::last);
    }
  }

  @Test
  void aCopyThatEqualsOnlyAMinorityOrOneOfTwoLogsDiffers() throws Exception {
    List<String> wrong = lines(50);
    wrong.set(19, "changed");
    File copy = file(wrong, 1, 50, 0);

    assertThat(compare(List.of(file(wrong, 1, 50, 0), whole(50), whole(50)), copy).difference())
        .hasValue(20);
    assertThat(compare(List.of(file(wrong, 1, 50, 0), whole(50)), copy).difference()).hasValue(20);
  }

  @Test
  void aShortCopyDiffersOnlyIfItsWriterHasWrittenMore() throws Exception {
    assertThat(compare(List.of(whole(50)), file(lines(50), 1, 40, 40)).difference()).isEmpty();
    assertThat(compare(List.of(whole(50)), file(lines(50), 1, 40, 41)).difference()).hasValue(41);
  }

  @Test
  void aCopyThatIsLongerThanEveryLogDiffers() throws Exception {
    assertThat(compare(List.of(whole(49), whole(50)), whole(51)).difference()).hasValue(51);
  }

  @Test
  void aFirstLineThatMayHaveBegunInADeletedFileIsNotChecked() throws Exception {
    List<String> cut = lines(50);
    cut.set(9, "0");

    assertThat(compare(List.of(file(cut, 10, 50, 0)), whole(50)).equal())
        .containsExactly(new Range(11, 50));
    assertThat(compare(List.of(file(lines(50), 10, 50, 0)), whole(50)).equal())
        .containsExactly(new Range(10, 50));
  }

  private Result compare(List<File> logs, File copy) throws InterruptedException {
    Map<Integer, File> numbered =
        IntStream.range(0, logs.size()).boxed().collect(Collectors.toMap(i -> i, logs::get));
    DigestComparison.Hashes hashes =
        entries ->
            indexes.forEach((file, index) -> {
              try {
                file.hashes().putAll(index.hashesAfter(entries));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    return new DigestComparison(HASHING, /* isText= */ true, numbered)
        .compare(Map.of(0, copy), hashes)
        .get(0);
  }

  private File whole(int count) throws IOException {
    return file(lines(count), 1, count, 0);
  }

  private File file(List<String> lines, int first, int last, long written) throws IOException {
    byte[] text = (String.join("\n", lines.subList(first - 1, last)) + "\n").getBytes(UTF_8);
    LogSnapshot.Part part =
        new LogSnapshot.Part(
            "file",
            () -> new ByteArrayInputStream(text),
            text.length,
            text.length,
            new LogSnapshot.Anchor(first - 1, 0));
    LogIndex index =
        new LogIndex(new LogSnapshot(List.of(part), true, () -> {}), HASHING, 500, read -> {});
    File file = new File(index.read(), written, new HashMap<>());
    indexes.put(file, index);
    return file;
  }

  private static List<String> lines(int count) {
    return new ArrayList<>(IntStream.rangeClosed(1, count).mapToObj(i -> "line " + i).toList());
  }
}
