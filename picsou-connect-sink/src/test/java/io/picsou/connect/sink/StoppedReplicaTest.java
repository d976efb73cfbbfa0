package io.picsou.connect.sink;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of several replicas of a writer reports a lasting stall, and resumes without a restart. */
class StoppedReplicaTest {
  private static final int LINE_BYTES = 9;

  private final FakeWorker worker = new FakeWorker();
  private long now;
  private final FileSinkTask task = new FileSinkTask(3, () -> now);
  private Path copy;

  @BeforeEach
  void copyTheFirstLines(@TempDir Path directory) {
    copy = directory.resolve("b.txt");
    worker.append(1, 100);
    worker.run(
        task,
        Map.of(
            "name",
            "stopped",
            "topics",
            "log",
            "file.path",
            copy.toString(),
            "file.format",
            "lines"));
    worker.rounds(2);
  }

  @AfterEach
  void stop() {
    task.stop();
  }

  private void run(int seconds) {
    for (int second = 0; second < seconds; second++) {
      now += 1_000_000_000;
      worker.rounds(2);
    }
  }

  private static Object stall(String metric) throws JMException {
    ObjectName name = new ObjectName("io.picsou:type=stall,connector=\"stopped\",partition=0");
    var server = ManagementFactory.getPlatformMBeanServer();
    return server.isRegistered(name) ? server.getAttribute(name, metric) : null;
  }

  @Test
  void aForeignLineStopsItUntilThatIsRemoved() throws Exception {
    byte[] before = Files.readAllBytes(copy);
    Files.writeString(copy, "a note\n", APPEND);
    worker.append(101, 200);
    run(100);
    assertThat((String) stall("Reason"))
        .contains("tries again every 10 s", "already has a line 101");
    assertThat((double) stall("Seconds")).isGreaterThan(90);

    Files.write(copy, before);
    run((int) ReplicaRetry.INTERVAL.toSeconds() + 1);
    assertThat(copy).hasSize(200 * LINE_BYTES);
    assertThat(stall("Reason")).isNull();
  }

  @Test
  void aCopyThatIsLostAfterRetentionWaitsUntilItIsFilled(@TempDir Path other) throws Exception {
    Path checkpoint = Path.of(copy + ".checkpoint");
    Files.move(checkpoint, other.resolve("checkpoint"));
    Files.move(copy, other.resolve("copy"));
    worker.append(101, 200);
    worker.topic.headMap(90L).clear();
    run(100);
    assertThat((String) stall("Reason")).contains("docs/troubleshooting.md#fill-a-copy");
    assertThat((double) stall("Seconds")).isGreaterThan(90);

    Files.move(other.resolve("checkpoint"), checkpoint, StandardCopyOption.REPLACE_EXISTING);
    Files.move(other.resolve("copy"), copy, StandardCopyOption.REPLACE_EXISTING);
    run(3);
    assertThat(copy).hasSize(200 * LINE_BYTES);
    assertThat(stall("Reason")).isNull();
  }

  @Test
  void aRepeatedEntryThatDiffersStopsItForGood() throws Exception {
    worker.append(1, 49);
    long offset = worker.topic.lastKey() + 1;
    worker.topic.put(offset, FakeWorker.record(offset, Entry.of(50, new byte[] {'x'})));
    worker.append(51, 200);
    run(50);
    worker.topic.headMap(offset + 10).clear();
    run(50);

    assertThat((String) stall("Reason")).contains("an entry 50 that differs");
    assertThat(copy).hasSize(100 * LINE_BYTES);
    assertThat(worker.commit()).isEmpty();
  }

  @Test
  void aMisplacedCopyIsALastingStall() throws Exception {
    Files.createFile(Path.of(copy + ".misplaced"));
    Files.delete(copy);
    run(100);

    assertThat(copy).hasSize(100 * LINE_BYTES);
    assertThat((double) stall("Seconds")).isGreaterThan(90);
  }
}
