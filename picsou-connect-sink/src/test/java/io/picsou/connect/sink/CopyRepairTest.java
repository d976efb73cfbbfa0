package io.picsou.connect.sink;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileApplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator repairs the copy of one of several replicas while its task keeps trying. */
class CopyRepairTest {
  private static final int ENTRIES = 100;

  @TempDir Path directory;

  private long now;
  private FakeWorker worker;
  private FileSinkTask task;
  private Map<String, String> settings;

  /** The copy, or its only segment. */
  private Path file;

  /** The copy with the first {@link #ENTRIES} entries, and with twice as many. */
  private byte[] backup;

  private byte[] whole;

  /** Copies the first entries. The others are in the topic, but the task has not seen them. */
  private void copy(String format, long segmentBytes, String name) throws IOException {
    for (int entries : new int[] {2 * ENTRIES, ENTRIES}) {
      stop();
      Path copy = Files.createDirectory(directory.resolve(name + entries)).resolve("b");
      file = segmentBytes == 0 ? copy : copy.resolve("00000000000000000001.log");
      settings =
          Map.of(
              "topics",
              "log",
              "file.path",
              copy.toString(),
              "file.format",
              format,
              "file.segment.bytes",
              Long.toString(segmentBytes));
      worker = new FakeWorker();
      worker.append(1, entries);
      restart();
      whole = backup;
      backup = Files.readAllBytes(file);
    }
    worker.append(ENTRIES + 1, 2 * ENTRIES);
  }

  private void restart() {
    stop();
    task = new FileSinkTask(3, () -> now);
    worker.run(task, settings);
    retry();
  }

  @AfterEach
  void stop() {
    if (task != null) {
      task.stop();
      task = null;
    }
  }

  private void retry() {
    for (int attempt = 0; attempt < 3; attempt++) {
      now += 11_000_000_000L;
      worker.rounds(3);
    }
  }

  /** Stops the replica, either when it opens its copy or when it appends to it. */
  private void damage(String format) throws IOException {
    if (format.equals("lines")) {
      Files.writeString(file, "a note\n", APPEND);
      retry();
    } else {
      stop();
      byte[] damaged = backup.clone();
      damaged[0]++;
      Files.write(file, damaged);
      restart();
    }
  }

  /** Writes a file in place, and stalls after each of the given numbers of bytes. */
  private void transfer(byte[] content, int... stalls) throws IOException {
    Files.write(file, new byte[0]);
    int written = 0;
    for (int stall : stalls) {
      Files.write(file, Arrays.copyOfRange(content, written, stall), APPEND);
      written = stall;
      FileTime modified = Files.getLastModifiedTime(file);
      retry();
      assertThat(file).as("after %d bytes", stall).hasBinaryContent(Arrays.copyOf(content, stall));
      assertThat(Files.getLastModifiedTime(file)).isEqualTo(modified);
    }
    Files.write(file, Arrays.copyOfRange(content, written, content.length), APPEND);
  }

  private void assertResumes() {
    retry();
    assertThat(file).hasBinaryContent(whole);
  }

  @ParameterizedTest
  @CsvSource({"records, 0", "records, 1000000", "lines, 0", "lines, 1000000"})
  void aStoppedReplicaWaitsWhereverATransferStalls(String format, long segmentBytes)
      throws IOException {
    for (int seed = 0; seed < 3; seed++) {
      copy(format, segmentBytes, "seed-" + seed + "-");
      damage(format);
      SplittableRandom random = new SplittableRandom(seed);
      int[] stalls = random.ints(20, 0, backup.length).toArray();
      stalls[0] = 0;
      stalls[1] = backup.length - bytesOf(random.nextInt(1, ENTRIES));
      stalls[2] = backup.length + random.nextInt(1, bytesOf(1));
      Arrays.sort(stalls);

      transfer(whole, stalls);

      assertResumes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"records", "lines"})
  void aRunningReplicaWaitsForATransferToo(String format) throws IOException {
    copy(format, 0, "b");

    transfer(backup, 101, backup.length - bytesOf(1), backup.length - 1);

    assertResumes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"records", "lines"})
  void aTransferToANewFileIsNotChanged(String format) throws IOException {
    copy(format, 0, "b");
    damage(format);
    Files.move(file, directory.resolve("damaged"));

    transfer(backup, 101, backup.length - bytesOf(1));

    assertResumes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRebalanceDuringATransferTruncatesNothing(boolean hasFailed) throws IOException {
    copy("records", 0, "b");
    if (hasFailed) {
      damage("records");
    }
    Files.write(file, Arrays.copyOf(backup, 101));
    if (!hasFailed) {
      retry();
    }

    restart();
    assertThat(file).hasSize(101);

    Files.write(file, backup);
    assertResumes();
    assertThat(Path.of(file + ".damaged")).doesNotExist();
  }

  @Test
  void anOperatorEndsTheWaitForAFileThatStaysIncomplete() throws IOException {
    copy("records", 0, "b");
    transfer(Arrays.copyOf(backup, 101), 101);

    Files.delete(Path.of(file + ".damaged"));
    retry();
    restart();

    assertResumes();
  }

  @Test
  void aTransferToADirectoryThatWasMissingIsNotChanged() throws IOException {
    copy("records", 0, "b");
    stop();
    Files.move(file.getParent(), directory.resolve("lost"));
    restart();
    Files.createDirectory(file.getParent());
    Files.write(file, Arrays.copyOf(backup, 101));
    Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() + 1_000));

    retry();

    assertThat(file).hasSize(101);
  }

  @Test
  void aTornTailOnADiskThatIsMountedLateIsTruncated() throws IOException {
    copy("records", 0, "b");
    stop();
    Files.write(file, new byte[] {1, 2, 3}, APPEND);
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    Path unmounted = Files.move(file.getParent(), directory.resolve("unmounted"));
    restart();

    Files.move(unmounted, file.getParent());

    assertResumes();
  }

  @Test
  void theTornTailOfAFailedWriteIsTruncated() throws IOException {
    copy("records", 0, "b");
    stop();
    RepairGuard guard = new RepairGuard(file, /* isText= */ false);
    Files.write(file, new byte[] {1, 2, 3}, APPEND);
    guard.onClosed(RsmException.fatal("No space left on device"));

    guard.open(() -> FileApplier.open(file)).close();

    assertThat(file).hasBinaryContent(backup);
  }

  @Test
  void aCorruptCopyIsNotOpenedAgain() throws IOException {
    copy("records", 0, "b");
    stop();
    Files.delete(Path.of(file + ".checkpoint"));
    byte[] damaged = backup.clone();
    damaged[damaged.length / 2]++;
    Files.write(file, damaged);
    restart();
    FileTime modified = Files.getLastModifiedTime(file);
    Files.delete(Path.of(file + ".lock"));

    retry();

    assertThat(Path.of(file + ".lock")).doesNotExist();
    assertThat(Files.getLastModifiedTime(file)).isEqualTo(modified);
  }

  @ParameterizedTest
  @ValueSource(strings = {"records", "lines"})
  void anOlderBackupNeedsARestartUnlessItWasRenamed(String format) throws IOException {
    copy(format, 0, "in-place");
    byte[] older = Arrays.copyOf(backup, backup.length - bytesOf(90));
    damage(format);
    transfer(older, older.length);
    restart();
    assertResumes();

    copy(format, 0, "renamed");
    damage(format);
    Files.move(Files.write(directory.resolve("tmp"), older), file, REPLACE_EXISTING);
    assertResumes();
  }

  /** A copy of a file that is being written can end inside a line. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTextFileThatIsRenamedIntoPlaceMayEndInsideALine(boolean hasFailed) throws IOException {
    copy("lines", 0, "b");
    if (hasFailed) {
      transfer(Arrays.copyOf(backup, 101), 101);
    }
    byte[] torn = Arrays.copyOf(whole, backup.length + bytesOf(3) + 1);

    Path replacement = Files.write(directory.resolve("tmp"), torn);
    Path checkpoint = Path.of(file + ".checkpoint");
    Files.move(
        Files.copy(checkpoint, directory.resolve("tmp.checkpoint")), checkpoint, REPLACE_EXISTING);
    Files.move(replacement, file, REPLACE_EXISTING);

    assertResumes();
    assertThat(Path.of(file + ".damaged")).doesNotExist();
  }

  /** Neither a checkpoint from before the transfer nor a backup with hard links shows a rename. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransferOfTextIntoANewFileMayStallAfterTheCheckpoint(boolean hasNewCheckpoint)
      throws IOException {
    copy("lines", 0, "b");
    int stall = backup.length + bytesOf(3) + 1;
    Files.move(file, directory.resolve("aside"));
    Files.write(file, Arrays.copyOf(whole, stall));
    Path checkpoint = Path.of(file + ".checkpoint");
    if (hasNewCheckpoint) {
      // A test is faster than a tick of the file system's clock.
      Files.move(Files.copy(checkpoint, directory.resolve("tmp")), checkpoint, REPLACE_EXISTING);
      Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(60)));
    } else {
      Files.createLink(directory.resolve("backup"), file);
      Files.createLink(directory.resolve("backup.checkpoint"), checkpoint);
    }
    retry();
    assertThat(file).hasBinaryContent(Arrays.copyOf(whole, stall));

    Files.write(file, Arrays.copyOfRange(whole, stall, whole.length), APPEND);
    assertResumes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransferOfTextInPlaceMayStallAfterTheCheckpoint(boolean rebalances) throws IOException {
    copy("lines", 0, "b");
    int stall = backup.length + bytesOf(3) + 1;
    Files.write(file, Arrays.copyOf(whole, stall));
    retry();
    if (rebalances) {
      restart();
    }
    assertThat(file).hasBinaryContent(Arrays.copyOf(whole, stall));

    Files.write(file, Arrays.copyOfRange(whole, stall, whole.length), APPEND);
    assertResumes();
  }

  private int bytesOf(int entries) {
    return entries * (whole.length - backup.length) / ENTRIES;
  }

  @ParameterizedTest
  @ValueSource(strings = {"records", "lines"})
  void aDeletedCopyIsWrittenAgain(String format) throws IOException {
    copy(format, 0, "b");
    damage(format);

    Files.delete(file);

    assertResumes();
  }
}
