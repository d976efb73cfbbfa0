package io.picsou.connect.sink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.sink.topic.Lookback;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition repeats sequence numbers, because a source without an offset has read a file. */
class AnotherLogTest {
  private enum Log {
    ORDERS,
    INVOICES,
    /** It has the fingerprint of the orders, and one in ten of their later lines. */
    RESTORED,
    /** It differs from the orders only in line 1,200. */
    EDITED;

    String line(long k) {
      boolean isShared =
          (this == RESTORED && (k <= 1_100 || k % 10 == 0)) || (this == EDITED && k != 1_200);
      return (isShared ? ORDERS : this) + " " + k;
    }
  }

  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "topics", "log",
              "picsou.link.id", "a-b",
              "picsou.sending.cluster", "a",
              "picsou.sending.replicas", "0,1,2",
              "picsou.receiving.cluster", "b",
              "picsou.receiving.replicas", "0@localhost:7100",
              "picsou.replica.id", "0"));
  private final FakeWorker worker = new FakeWorker();
  private FakeSender sender;
  private long now;

  private void startSender(boolean sharesConnector) {
    sender = new FakeSender();
    worker.run(
        new PicsouSinkTask(
            (link, quorum, after, fingerprint, checksum) -> sender.openedAt(after),
            () -> now,
            sharesConnector),
        settings);
  }

  /** Appends what a source writes for some lines of a file. */
  private void append(Log file, long first, long last) {
    LogFingerprint.Builder fingerprint = new LogFingerprint.Builder();
    RunningChecksum checksum = RunningChecksum.after(0);
    for (long k = 1; k <= last; k++) {
      Entry entry = Entry.of(k, file.line(k).getBytes(UTF_8));
      fingerprint.add(Frame.of(List.of(entry)));
      if (k >= first) {
        long offset = worker.topic.isEmpty() ? 0 : worker.topic.lastKey() + 1;
        SinkRecord record = FakeWorker.record(offset, entry);
        record.headers().addString(LogFingerprint.HEADER, fingerprint.build().toString());
        record.headers().addString(RunningChecksum.HEADER, checksum.toString());
        worker.topic.put(offset, record);
      }
      checksum = checksum.append(Frame.of(List.of(entry)));
    }
  }

  private void sendAndCommit(int rounds) {
    for (int i = 0; i < rounds; i++) {
      worker.round();
      sender.quacked = sender.offered;
      worker.commit();
    }
  }

  @Test
  void aSenderFinishesTheOldLogAndThenFails() {
    append(Log.ORDERS, 1, 100);
    append(Log.INVOICES, 1, 300);
    startSender(false);
    worker.rounds(3);
    assertThat(sender.offered).isEqualTo(100);
    assertThat(sender.fingerprint.length()).isEqualTo(4);

    sender.quacked = 100;
    assertThatThrownBy(worker::round)
        .hasMessageContainingAll("Record log-0@100 belongs to another log", "differ in entry 1.");
  }

  @Test
  void aRestartedSenderFindsTheOldLogBeforeItsPosition() {
    append(Log.ORDERS, 1, 1_500);
    startSender(false);
    sendAndCommit(4);
    append(Log.RESTORED, 1, 2_000);

    startSender(false);
    assertThatThrownBy(() -> sendAndCommit(10)).hasMessageContaining("differ in entry 1437");
    assertThat(sender.offered).isLessThan(1_500);
  }

  @Test
  void aRestartedSenderFindsADifferenceBeforeTheRecordsThatItReadsAgain() {
    append(Log.ORDERS, 1, 1_500);
    startSender(false);
    sendAndCommit(4);
    append(Log.EDITED, 1, 2_000);

    startSender(false);
    assertThatThrownBy(() -> sendAndCommit(10)).hasMessageContaining("between entries 1 and 1500");
    assertThat(sender.offered).isLessThanOrEqualTo(1_500);
  }

  @Test
  void aResetOfTheSameLogContinues() {
    append(Log.ORDERS, 1, 1_500);
    startSender(false);
    sendAndCommit(4);
    append(Log.ORDERS, 1, 1_600);

    startSender(false);
    sendAndCommit(10);
    assertThat(sender.offered).isEqualTo(1_600);
    assertThat(worker.committed).isEqualTo(3_100);
  }

  @Test
  void aSkippedRecordBeforeThePositionDoesNotStopARestart() {
    append(Log.ORDERS, 1, 100);
    worker.appendStray();
    append(Log.ORDERS, 101, 200);
    worker.committed = 101;

    startSender(false);
    sendAndCommit(4);
    assertThat(sender.offered).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "0, true", "5, false", "5, true", "63, false"})
  void aConsumerThatResetsToTheLatestOffsetSkipsNoRecord(long retained, boolean grows) {
    append(Log.ORDERS, 1, 200);
    worker.committed = 100;
    worker.topic.headMap(100 - retained).clear();
    worker.resetsToLatest = true;

    startSender(false);
    for (int step = 1; step <= 20; step++) {
      if (grows) {
        append(Log.ORDERS, 200 + step, 200 + step);
      } else {
        now += Lookback.TIMEOUT.toNanos();
      }
      sendAndCommit(1);
    }
    assertThat(sender.after).isEqualTo(100);
    assertThat(sender.offered).isEqualTo(grows ? 220 : 200);
  }

  @Test
  void anOutageOfKafkaDoesNotHideTheOldLog() {
    append(Log.ORDERS, 1, 100);
    append(Log.INVOICES, 1, 300);
    worker.committed = 100;
    startSender(false);
    worker.round();

    worker.silent = true;
    for (int step = 0; step < 20; step++) {
      now += Lookback.TIMEOUT.toNanos();
      sendAndCommit(1);
    }
    worker.silent = false;
    assertThatThrownBy(() -> sendAndCommit(3)).hasMessageContaining("belongs to another log");
  }

  @Test
  void transformationsMayRewriteEntries() {
    settings.put("transforms", "mask");
    append(Log.ORDERS, 1, 100);
    append(Log.INVOICES, 1, 300);
    startSender(false);
    sendAndCommit(3);

    assertThat(sender.offered).isEqualTo(300);
    assertThat(sender.fingerprint).isEqualTo(LogFingerprint.UNKNOWN);
  }

  /** The source writes in random portions and repeats some, and the sender restarts at random. */
  @Test
  void noRestartLetsANewEntryOfAnotherLogPass() {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      Log next = List.of(Log.ORDERS, Log.INVOICES, Log.RESTORED).get(seed % 3);
      worker.topic.clear();
      worker.committed = 0;
      worker.batch = 50 + random.nextInt(500);
      startSender(true);
      write(Log.ORDERS, 1_500, random);
      long highest = write(next, 2_000, random);

      assertThat(highest).as("seed %d", seed).isLessThanOrEqualTo(seed % 3 == 0 ? 2_000 : 1_500);
      assertThat(highest == 2_000).as("seed %d", seed).isEqualTo(seed % 3 == 0);
      assertThat(worker.paused).as("seed %d", seed).isEqualTo(seed % 3 != 0);
    }
  }

  /** Writes a whole file to the topic, and returns the highest entry that a sender was offered. */
  private long write(Log file, long lines, Random random) {
    long highest = 0;
    for (long written = 0; written < lines; ) {
      long first = 1 + (random.nextInt(4) == 0 ? random.nextLong(written + 1) : written);
      written = Math.min(lines, written + 1 + random.nextInt(600));
      append(file, first, written);
      for (int step = 0; step < 3; step++) {
        if (random.nextInt(3) == 0) {
          startSender(true);
        }
        sendAndCommit(random.nextInt(4));
        highest = Math.max(highest, sender.offered);
      }
    }
    sendAndCommit(200);
    return Math.max(highest, sender.offered);
  }

  @Test
  void aWriterRefusesNewEntriesOfAnotherLogWithoutSeeingARepeat(@TempDir Path directory)
      throws Exception {
    Path copy = directory.resolve("b.txt");
    Map<String, String> writer =
        Map.of("topics", "log", "file.path", copy.toString(), "file.format", "lines");
    append(Log.ORDERS, 1, 100);
    FileSinkTask first = new FileSinkTask();
    worker.run(first, writer);
    worker.round();
    worker.commit();
    first.stop();
    worker.topic.headMap(99L).clear();
    append(Log.INVOICES, 101, 200);

    FileSinkTask second = new FileSinkTask();
    worker.run(second, writer);
    assertThatThrownBy(() -> worker.rounds(5)).hasMessageContaining("is a copy of another log");
    second.stop();
    assertThat(Files.readAllLines(copy)).hasSize(100);
  }
}
