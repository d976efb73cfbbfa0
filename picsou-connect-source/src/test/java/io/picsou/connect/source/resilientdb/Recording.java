package io.picsou.connect.source.resilientdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Compares what a reader delivers with a recording of a real cluster. The README among the
 * resources describes the recordings.
 */
final class Recording implements AutoCloseable {
  private final List<String> delivered = new ArrayList<>();
  private LogPosition position = LogPosition.START;
  private CommittedLogReader reader;

  static Path path(String name) {
    try {
      return Path.of(Recording.class.getResource("/recorded/resilientdb").toURI()).resolve(name);
    } catch (URISyntaxException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the sequence number and payload hash of each batch that a scenario committed. */
  static List<String> expected(String scenario) throws IOException {
    return Files.readAllLines(path(scenario).resolve("expected.tsv")).stream()
        .map(line -> line.substring(0, line.lastIndexOf('\t')))
        .toList();
  }

  /** Opens a reader after the last entry that was delivered. */
  void open(Map<String, String> settings) {
    close();
    reader = new ResilientDbLog().open(settings, position);
  }

  /** Reduces the offset to what release 1.0.0 stored. */
  void keepOnlyTheHash() {
    position = new LogPosition(position.sequence(), Map.of("hash", position.marks().get("hash")));
  }

  /** Reads at most one entry, and returns whether there was one. */
  private boolean readOne() throws InterruptedException {
    Frame frame = reader.read(1, Duration.ofMillis(20));
    if (frame != null) {
      for (Entry entry : frame.entries()) {
        String hash = HexFormat.of().formatHex(CommittedBatch.sha256(entry.payload()));
        delivered.add(entry.sequence() + "\t" + hash);
      }
      position = new LogPosition(frame.last(), reader.marks(frame.last()));
    }
    return frame != null;
  }

  void readTo(int last) {
    await()
        .atMost(Duration.ofSeconds(20))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .pollInSameThread()
        .until(() -> delivered.size() >= last || (readOne() && delivered.size() >= last));
  }

  /** Asserts that the reader delivers these batches, and no more. */
  void assertDelivers(List<String> expected) throws InterruptedException {
    readTo(expected.size());
    assertThat(readOne()).isFalse();
    assertThat(delivered).isEqualTo(expected);
  }

  /** Asserts that the reader delivers these batches, and then fails for good. */
  void assertFailsAfter(List<String> expected, String... words) {
    assertThatThrownBy(() -> readTo(expected.size() + 1))
        .isInstanceOfSatisfying(RsmException.class, e -> assertThat(e.retriable()).isFalse())
        .hasMessageContainingAll(words);
    assertThat(delivered).isEqualTo(expected);
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
    }
  }
}
