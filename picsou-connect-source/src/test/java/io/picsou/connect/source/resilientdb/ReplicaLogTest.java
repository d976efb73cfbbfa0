package io.picsou.connect.source.resilientdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads log files as a replica of release 1.12 writes them, in a cluster of four. */
class ReplicaLogTest {
  private static final int SEED = 1;
  private static final int REPLICAS = 4;

  @TempDir private Path directory;
  private final List<ByteBuffer> read = new ArrayList<>();
  private final Random random = new Random(SEED);
  private Path open;
  private int time = 1000;
  private CommittedLogReader reader;

  @AfterEach
  void stop() {
    if (reader != null) {
      reader.close();
    }
  }

  private void openReader(LogPosition after, String... more) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "resilientdb.source", "log",
                "resilientdb.log.path", directory.toString(),
                "resilientdb.replicas", "" + REPLICAS,
                "resilientdb.poll.interval.ms", "1",
                "resilientdb.stall.timeout.ms", "1"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    reader = new ResilientDbLog().open(settings, after);
  }

  /** Begins a file, which starts with the view. */
  private void beginFile() throws IOException {
    open = directory.resolve("log_" + time++ + "_-1_-1_0.log");
    append(view(8, 1, 16, 1));
  }

  private static byte[] view(int... message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Arrays.stream(message).forEach(bytes::write);
    return MadeBatches.framed(MadeBatches.framed(bytes.toByteArray()));
  }

  /** Gives the file its final name, as at a checkpoint. */
  private void finishFile(int first, int last) throws IOException {
    Files.move(open, directory.resolve("log_%s_%s_%s_%s.log".formatted(time++, first, last, last)));
  }

  private void append(byte[] bytes) throws IOException {
    Files.write(open, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private static byte[] block(byte[] message, byte[] signature) {
    return MadeBatches.framed(MadeBatches.framed(message, signature));
  }

  private static byte[] proposal(CommittedBatch batch, int view) {
    return block(
        MadeBatches.message(RequestMessage.PROPOSAL, batch, view, 1), MadeBatches.signature(1));
  }

  private static byte[] commit(CommittedBatch batch, int view, int sender) {
    return block(
        MadeBatches.message(RequestMessage.COMMIT, batch, view, sender),
        MadeBatches.signature(sender));
  }

  /** All messages about some batches, with the commits in any order. */
  private void commitAll(List<CommittedBatch> batches) throws IOException {
    List<byte[]> commits = new ArrayList<>();
    for (CommittedBatch batch : batches) {
      append(proposal(batch, 1));
      for (int sender = 1; sender <= REPLICAS; sender++) {
        commits.add(commit(batch, 1, sender));
      }
    }
    Collections.shuffle(commits, random);
    for (byte[] commit : commits) {
      append(commit);
    }
  }

  private void readAll() throws InterruptedException {
    Duration wait = Duration.ofMillis(20);
    for (Frame run = reader.read(5000, wait); run != null; run = reader.read(5000, wait)) {
      run.entries().stream().map(Entry::payload).map(ByteBuffer::wrap).forEach(read::add);
    }
  }

  private void readUntilFailure() throws InterruptedException {
    for (int i = 0; i < 500; i++) {
      readAll();
    }
  }

  private void assertRead(int first, int last) {
    assertThat(read).isEqualTo(MadeBatches.payloads(SEED, last).subList(first - 1, last));
  }

  @Test
  void readsWhatCommittedInOrderOverAllFiles() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 100);
    openReader(LogPosition.START);
    readAll();
    for (int first = 1; first < 100; first += 20) {
      beginFile();
      commitAll(batches.subList(first - 1, first + 9));
      readAll();
      commitAll(batches.subList(first + 9, first + 19));
      finishFile(first, first + 19);
    }
    beginFile();
    readAll();
    assertRead(1, 100);

    LogPosition after = new LogPosition(70, Map.of());
    reader.close();
    read.clear();
    openReader(after);
    readAll();
    assertRead(71, 100);
  }

  /** A replica writes such a file if there were no messages between two checkpoints. */
  @Test
  void skipsFilesWithoutMessages() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 20);
    beginFile();
    openReader(LogPosition.START);
    readAll();
    // The replica starts again, in a later view.
    Files.write(open, view(8, 0xac, 2, 16, 4));
    commitAll(batches.subList(0, 10));
    readAll();
    assertRead(1, 10);

    Files.setLastModifiedTime(directory, FileTime.fromMillis(1000));
    readAll();
    finishFile(1, 10);
    beginFile();
    finishFile(-1, -1);
    beginFile();
    finishFile(-1, -1);
    readAll();
    beginFile();
    commitAll(batches.subList(10, 20));
    readAll();
    assertRead(1, 20);

    reader.close();
    read.clear();
    openReader(new LogPosition(10, Map.of()));
    readAll();
    assertRead(11, 20);
  }

  /**
   * After a view change, replicas run consensus again for batches that they already have, and
   * ignore the result.
   */
  @Test
  void keepsABatchForWhichALaterViewCommitsAFiller() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 2);
    beginFile();
    commitAll(batches.subList(0, 1));
    CommittedBatch filler =
        new CommittedBatch(1, new byte[0], "null1".getBytes(StandardCharsets.US_ASCII));
    append(proposal(filler, 2));
    for (int sender = 1; sender <= REPLICAS; sender++) {
      append(commit(filler, 2, sender));
    }
    commitAll(batches.subList(1, 2));
    openReader(LogPosition.START);
    readAll();
    assertRead(1, 2);
  }

  @Test
  void leavesOutAProposalThatNeverCommitted() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 3);
    CommittedBatch loser =
        new CommittedBatch(2, new byte[] {1}, CommittedBatch.sha256(new byte[] {1}));
    beginFile();
    commitAll(batches.subList(0, 1));
    append(proposal(loser, 1));
    append(commit(loser, 1, 1));
    append(commit(loser, 1, 2));
    append(commit(loser, 1, 2));
    append(commit(loser, 2, 3));
    openReader(LogPosition.START);
    readAll();
    assertRead(1, 1);

    append(proposal(batches.get(1), 2));
    for (int sender = 2; sender <= REPLICAS; sender++) {
      append(commit(batches.get(1), 2, sender));
    }
    commitAll(batches.subList(2, 3));
    readAll();
    assertRead(1, 3);
  }

  /** Each case has three commits for a batch, as triples of their senders and of their signers. */
  @ParameterizedTest
  @CsvSource({
    "1 2 3, 0 0 0", // They are unsigned.
    "1 2 3, 1 2 0",
    "1 2 3, 1 1 1", // A Byzantine replica claims to be the others.
    "1 2 3, 5 6 7", // Proxies claim to be replicas.
    "1 2 5, 1 2 5" // A proxy votes.
  })
  void countsOnlyCommitsThatDifferentReplicasSigned(String senders, String signers)
      throws Exception {
    CommittedBatch forged = CommittedBatch.of(1, new byte[] {1});
    beginFile();
    append(proposal(forged, 1));
    for (int i = 0; i < 3; i++) {
      int sender = Integer.parseInt(senders.split(" ", -1)[i]);
      int signer = Integer.parseInt(signers.split(" ", -1)[i]);
      // This signature names the sender, but has no bytes.
      byte[] empty = {8, 2, 16, (byte) sender};
      byte[] message = MadeBatches.message(RequestMessage.COMMIT, forged, 1, sender);
      append(block(message, signer == 0 ? empty : MadeBatches.signature(signer)));
    }
    commitAll(MadeBatches.of(SEED, 2));
    openReader(LogPosition.START);
    readAll();
    assertRead(1, 2);
  }

  @Test
  void countsTheCommitsOfTheListedReplicas() throws Exception {
    CommittedBatch batch = MadeBatches.of(SEED, 1).get(0);
    beginFile();
    append(
        block(MadeBatches.message(RequestMessage.PROPOSAL, batch, 1, 5), MadeBatches.signature(5)));
    for (int sender = 6; sender <= 8; sender++) {
      append(commit(batch, 1, sender));
    }
    openReader(LogPosition.START, "resilientdb.replica.ids", "5,6,7,8");
    readAll();
    assertRead(1, 1);
  }

  @Test
  void ignoresAProposalWithTheRightHashAndOtherData() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 1);
    beginFile();
    append(proposal(new CommittedBatch(1, new byte[] {1}, batches.get(0).hash()), 1));
    commitAll(batches);
    openReader(LogPosition.START);
    readAll();
    assertRead(1, 1);
  }

  @Test
  void readsAFileWhoseRangeARejectedMessageHasWidened() throws Exception {
    beginFile();
    commitAll(MadeBatches.of(SEED, 3));
    Files.move(open, directory.resolve("log_1001_-5_" + Long.MAX_VALUE + "_0.log"));
    openReader(LogPosition.START);
    readAll();
    assertRead(1, 3);
  }

  /** Replicas vote for such a proposal of a restarted primary, and then ignore the result. */
  @Test
  void keepsTheLastBatchIfAnotherGetsAQuorumForItsNumber() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 5);
    beginFile();
    commitAll(batches.subList(0, 3));
    openReader(LogPosition.START);
    readAll();
    commitAll(List.of(CommittedBatch.of(3, new byte[] {1})));
    commitAll(batches.subList(3, 5));
    readAll();
    assertRead(1, 5);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "1, 12", "7, 0", "7, 8"})
  void stopsWhereTheClusterUsesItsNumbersAgain(int firstReused, int resumeAfter) throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 12);
    beginFile();
    commitAll(batches.subList(0, 5));
    finishFile(1, 5);
    beginFile();
    commitAll(batches.subList(5, 12));
    finishFile(6, 12);
    beginFile();
    for (CommittedBatch batch : MadeBatches.of(SEED + 1, 20).subList(firstReused - 1, 20)) {
      commitAll(List.of(batch));
    }
    openReader(new LogPosition(resumeAfter, Map.of()));
    assertThatThrownBy(this::readUntilFailure)
        .hasMessageContainingAll("two different batches with the number " + firstReused, "rsm.id");
    assertRead(resumeAfter + 1, 12);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 9})
  void detectsAFileThatIsOverwrittenWithAnotherHistory(int length) throws Exception {
    beginFile();
    commitAll(MadeBatches.of(SEED, 5));
    openReader(LogPosition.START);
    readAll();
    Files.write(open, view(8, 1, 16, 1));
    commitAll(MadeBatches.of(SEED + 1, length));
    assertThatThrownBy(this::readUntilFailure).hasMessageContaining("was recreated");
    assertRead(1, 5);
  }

  @Test
  void doesNotTakeACommitOutOfOrderAfterAStallForAGap() throws Exception {
    beginFile();
    openReader(LogPosition.START, "resilientdb.poll.interval.ms", "600000");
    commitAll(MadeBatches.of(SEED, 9).subList(1, 9));
    // The stall timeout has passed, but this single poll is the first to see the gap.
    assertThat(reader.read(1, Duration.ZERO)).isNull();
  }

  @Test
  void waitsForTheRestOfARecordThatIsCutShort() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 1);
    beginFile();
    append(proposal(batches.get(0), 1));
    append(commit(batches.get(0), 1, 1));
    append(commit(batches.get(0), 1, 2));
    byte[] last = commit(batches.get(0), 1, 3);
    openReader(LogPosition.START);
    for (int cut : new int[] {3, 8, 20}) {
      int from = cut == 3 ? 0 : cut == 8 ? 3 : 8;
      append(Arrays.copyOfRange(last, from, cut));
      readAll();
      assertThat(read).isEmpty();
    }
    append(Arrays.copyOfRange(last, 20, last.length));
    readAll();
    assertRead(1, 1);
  }

  @Test
  void reportsDamageAndGaps() throws Exception {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 3);
    beginFile();
    commitAll(batches.subList(0, 1));
    commitAll(batches.subList(2, 3));
    openReader(LogPosition.START);
    assertThatThrownBy(this::readUntilFailure)
        .hasMessageContaining("lacks batch 2, but has a later one");
    assertRead(1, 1);

    append(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1});
    assertThatThrownBy(this::readAll)
        .hasMessageContainingAll(open.toString(), "a block of -1 bytes at byte");
  }
}
