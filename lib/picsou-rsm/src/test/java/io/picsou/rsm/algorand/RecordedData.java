package io.picsou.rsm.algorand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Blocks that were recorded at real nodes. They are not part of the project: the property {@code
 * picsou.recorded} names their folder, or it lies beside the project as {@code shared/algorand}.
 * Tests without them are skipped.
 */
public final class RecordedData {
  /** The last round of the recorded network. */
  public static final int LAST = 377;

  private static final String PROPERTY = "picsou.recorded";

  private RecordedData() {}

  /** A folder or file in the recorded data; skips the test if there is none. */
  public static Path path(String name) {
    String folder = System.getProperty(PROPERTY);
    // Tests run in the directory of their module.
    Path path =
        (folder == null ? Path.of("..", "..", "..", "shared", "algorand") : Path.of(folder))
            .resolve(name);
    assumeTrue(
        Files.exists(path), "there is no recorded data at " + path + "; name it in " + PROPERTY);
    return path;
  }

  /** The block in a node's answer, which is a map of two keys: the block is the first. */
  public static byte[] block(byte[] answer) {
    try {
      MessagePack in = new MessagePack(answer);
      in.map();
      in.text();
      int start = in.position();
      in.skip();
      return Arrays.copyOfRange(answer, start, in.position());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * A node's answers for rounds 0 to {@link #LAST}.
   *
   * @param directory where to unpack them
   */
  public static List<byte[]> rounds(Path directory) throws IOException, InterruptedException {
    Path archive = path("rounds-0-377.tar.bz2");
    Process tar =
        new ProcessBuilder("tar", "-xjf", archive.toString(), "-C", directory.toString())
            .inheritIO()
            .start();
    assertThat(tar.waitFor()).as("tar -xjf " + archive).isZero();
    List<byte[]> rounds = new ArrayList<>();
    for (int round : IntStream.rangeClosed(0, LAST).toArray()) {
      rounds.add(Files.readAllBytes(directory.resolve("" + round)));
    }
    return rounds;
  }
}
