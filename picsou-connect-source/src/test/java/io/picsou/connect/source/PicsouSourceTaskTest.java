package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.CopyConnector;
import io.picsou.common.connect.TaskHost;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PicsouSourceTaskTest {
  static final Map<String, String> SETTINGS =
      Map.of(
          "topic", "log",
          "picsou.link.id", "a-b",
          "picsou.sending.cluster", "a",
          "picsou.sending.replicas", "0,1,2",
          "picsou.receiving.cluster", "b",
          "picsou.receiving.replicas", "0@localhost:7100,1@localhost:7101,2@localhost:7102",
          "picsou.replica.id", "0");

  private final AtomicLong now = new AtomicLong();
  private final FakeReceiver receiver = new FakeReceiver();
  private final List<Long> openedAt = new ArrayList<>();
  private LogTail openedWith;

  @Test
  void entriesBecomeRecords() throws Exception {
    Entry entry =
        new Entry(
            1,
            new byte[] {1},
            null,
            List.of(new Header("h", new byte[] {10}), new Header("n", null)));
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    receiver.arriving.add(Frame.of(List.of(entry)));

    SourceRecord record = task.poll().get(0);

    assertThat(record.topic()).isEqualTo("log");
    assertThat(record.kafkaPartition()).isZero();
    assertThat(record.key()).isEqualTo(new byte[] {1});
    assertThat(record.value()).isNull();
    assertThat(record.valueSchema().isOptional()).isTrue();
    assertThat(record.sourcePartition()).isEqualTo(Map.of("rsm", "a"));
    assertThat(record.sourceOffset()).isEqualTo(Map.of("seq", 1L));
    assertThat(header(record, EntryHeaders.SEQUENCE)).isEqualTo("1");
    assertThat(header(record, EntryHeaders.RSM)).isEqualTo("a");
    assertThat(header(record, EntryHeaders.OWN + "h")).isEqualTo("x0a");
    assertThat(header(record, EntryHeaders.OWN + "n")).isEqualTo("x-");
  }

  @Test
  void reportsAnOutageUntilASenderHasConnected() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    assertThat(task.poll()).isNull();
    assertThat(task.outage()).isEqualTo("no sender of link a-b has connected yet");
    receiver.hasMetSender = true;
    assertThat(task.outage()).isNull();
  }

  @Test
  void entriesThatTheLinkHoldsBackAreNoIdleLog() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    receiver.hasMetSender = true;
    receiver.waitReason = "the receiver waits";

    assertThat(task.poll()).isNull();
    assertThat(task.outage()).isEqualTo("the receiver waits");
  }

  @Test
  void resumesAfterTheStoredOffset() throws Exception {
    // Connect's JSON offsets come back as the smallest type that fits.
    StoredOffsets stored = new StoredOffsets().with("a", Map.of("seq", 41));

    PicsouSourceTask task = started(stored, Map.of());

    assertThat(task.poll()).isNull();
    assertThat(openedAt).containsExactly(41L);
  }

  @ParameterizedTest
  @CsvSource({
    "new, new, 41",
    "new, old, 0",
    "new, , 41",
    "a-to-b-20260131-235959-3fa2c1-r812, , 0",
    "'', old, 41"
  })
  void resumesOnlyFromAnOffsetOfItsOwnLink(String link, String storedLink, long resumed)
      throws Exception {
    Map<String, Object> offset =
        storedLink == null ? Map.of("seq", 41) : Map.of("seq", 41, "link", storedLink);
    PicsouSourceTask task =
        started(new StoredOffsets().with("a", offset), Map.of("offsets.link.id", link));
    receiver.arriving.add(resumed == 0 ? run(1, 1) : run(42, 42));

    assertThat(task.poll().get(0).sourceOffset().get("link"))
        .isEqualTo(link.isEmpty() ? null : link);
    assertThat(openedAt).containsExactly(resumed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerKeepsTheTailOfALogFileInEveryOffset(boolean packed) throws Exception {
    Map<String, Object> offset = offsetsInWorker(Map.of("seq", 0), packed, run(1, 20)).get(0);
    long first = OffsetFormat.sequence(offset) + 1;

    for (Map<String, Object> later : offsetsInWorker(offset, packed, run(first, first + 20))) {
      started(new StoredOffsets().with("a", later), Map.of()).poll();
      assertThat(openedWith).isEqualTo(LogTail.NONE.append(run(1, OffsetFormat.sequence(later))));
    }
  }

  @Test
  void theCopyOfALogWithoutAFingerprintIsReadOnlyOnce() throws Exception {
    List<Long> readUpTo = new ArrayList<>();
    CopyConnector copy =
        new CopyConnector() {
          @Override
          public String fingerprint(Map<String, String> settings, long last) {
            return LogFingerprint.UNKNOWN.toString();
          }

          @Override
          public String tail(Map<String, String> settings, long last) {
            return LogTail.NONE.toString();
          }

          @Override
          public String checksum(Map<String, String> settings, long last) {
            readUpTo.add(last);
            return RunningChecksum.after(last).toString();
          }
        };
    Map<String, Object> offset = Map.of("seq", 41);

    for (long next = 42; next <= 44; next++) {
      PicsouSourceTask task =
          new PicsouSourceTask((link, after, log, tail) -> receiver, now::get, 100);
      task.continueCopy(copy, Map.of());
      start(task, new StoredOffsets().with("a", offset), Map.of());
      receiver.arriving.add(run(next, next));
      offset = Map.copyOf(task.poll().get(0).sourceOffset());
    }

    assertThat(readUpTo).containsExactly(41L);
  }

  @Test
  void theTailIsIgnoredOnceAnOperatorHasMovedTheOffset() throws Exception {
    String tail = LogTail.NONE.append(run(1, 20)).toString();

    started(new StoredOffsets().with("a", Map.of("seq", 10, "tail", tail)), Map.of()).poll();

    assertThat(openedWith).isEqualTo(LogTail.NONE);
  }

  private List<Map<String, Object>> offsetsInWorker(
      Map<String, Object> stored, boolean packed, Frame frame) throws InterruptedException {
    LogFingerprint.Builder fingerprint = new LogFingerprint.Builder();
    fingerprint.add(run(1, 1));
    FakeReceiver ofFile = new FakeReceiver();
    ofFile.fingerprint = fingerprint.build();
    ofFile.arriving.add(frame);
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("records.packed", Boolean.toString(packed));
    PicsouSourceTask task =
        new PicsouSourceTask((link, after, copy, tail) -> ofFile, now::get, 100);
    task.initialize(new StoredOffsets().with("a", stored));
    task.start(settings);
    try {
      return task.nextRecords(Duration.ZERO).stream()
          .map(record -> Map.<String, Object>copyOf(record.sourceOffset()))
          .toList();
    } finally {
      task.stop();
    }
  }

  @Test
  void refusesAStoredOffsetOfAnotherFormat() {
    StoredOffsets stored = new StoredOffsets().with("a", Map.of("seq", "many"));

    assertThatThrownBy(() -> started(stored, Map.of()))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("seq=many")
        .hasMessageContaining("/connectors/NAME/offsets");
  }

  @Test
  void acknowledgesTheContiguousPartThatIsInTheTopic() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    receiver.arriving.add(run(1, 4));
    List<SourceRecord> records = task.poll();

    task.commitRecord(records.get(2), null);
    assertThat(receiver.durable).isZero();
    task.commitRecord(records.get(0), null);
    assertThat(receiver.durable).isEqualTo(1);
    task.commitRecord(records.get(1), null);
    assertThat(receiver.durable).isEqualTo(3);
  }

  @Test
  void packsAFrameIntoOneRecord() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of("records.packed", "true"));
    receiver.arriving.add(run(1, 4));
    receiver.arriving.add(run(5, 9));
    List<SourceRecord> records = task.poll();

    assertThat(records).hasSize(2);
    SourceRecord last = records.get(1);
    assertThat(header(last, EntryHeaders.FRAME)).isEqualTo("9");
    assertThat(header(last, EntryHeaders.RSM)).isEqualTo("a");
    assertThat(last.headers().lastWithName(EntryHeaders.SEQUENCE)).isNull();
    assertThat(last.key()).isNull();
    assertThat(last.value()).isEqualTo(run(5, 9).sharedBytes().array());
    assertThat(last.sourceOffset()).isEqualTo(Map.of("seq", 9L));

    task.commitRecord(last, null);
    assertThat(receiver.durable).isZero();
    task.commitRecord(records.get(0), null);
    assertThat(receiver.durable).isEqualTo(9);
  }

  @Test
  void theProducerGetsTheArrayThatArrivedUnlessItHasOtherEntries() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of("records.packed", "true"));
    Frame whole = run(1, 4);
    receiver.arriving.addAll(List.of(whole, run(5, 9).slice(5, 7), run(5, 9).slice(8, 9)));
    List<SourceRecord> records = task.poll();

    assertThat(records.get(0).value()).isSameAs(whole.sharedBytes().array());
    assertThat(records.get(1).value()).isEqualTo(run(5, 7).sharedBytes().array());
    assertThat(records.get(2).value()).isEqualTo(run(8, 9).sharedBytes().array());
  }

  @Test
  void packsNoMoreThanTheProducerMaySend() throws Exception {
    Map<String, String> settings =
        Map.of("records.packed", "true", "producer.override.max.request.size", "6000");
    PicsouSourceTask task = started(new StoredOffsets(), settings);
    receiver.arriving.add(run(1, 500));

    assertThat(task.poll())
        .hasSizeGreaterThan(5)
        .allMatch(each -> ((byte[]) each.value()).length < 6_000);
  }

  /** Kafka's usual limit for a message is 1 MiB. */
  @Test
  void packsNoMoreThanKafkaTakes() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of("records.packed", "true"));
    List<Entry> entries = new ArrayList<>();
    for (int bytes : new int[] {10, 20, 300_000, 300_000, 900_000}) {
      entries.add(Entry.of(entries.size() + 1, new byte[bytes]));
    }
    receiver.arriving.add(Frame.of(entries));

    assertThat(task.poll())
        .extracting(each -> ((byte[]) each.value()).length)
        .containsExactly(300_000 + 30 + 3 * 24, 300_000, 900_000);
  }

  @Test
  void batchesAreBounded() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of("poll.max.records", "5"));
    receiver.arriving.add(run(1, 3));
    receiver.arriving.add(run(4, 6));
    receiver.arriving.add(run(7, 9));

    assertThat(task.poll()).hasSize(6);
    assertThat(task.poll()).hasSize(3);
  }

  @Test
  void waitsWhileTooManyEntriesAreInFlight() throws Exception {
    PicsouSourceTask task =
        new PicsouSourceTask((link, after, copy, tail) -> receiver, now::get, 3);
    start(task, new StoredOffsets(), Map.of("poll.max.records", "1"));
    receiver.arriving.add(run(1, 3));
    receiver.arriving.add(run(4, 4));
    List<SourceRecord> records = task.poll();

    assertThat(task.poll()).isNull();
    task.commitRecord(records.get(0), null);
    assertThat(task.poll()).hasSize(1);
  }

  @Test
  void failsWithTheEndpointsReason() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    task.poll();
    receiver.failure = new IllegalStateException("broken");

    assertThatThrownBy(task::poll)
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessageContaining("a-b")
        .hasMessageContaining("broken");
  }

  @Test
  void waitsForAnAddressInUseButNotForEver() {
    PicsouSourceTask task =
        new PicsouSourceTask(
            (link, after, copy, tail) -> {
              throw new UncheckedIOException(new IOException("address in use"));
            },
            now::get,
            100);
    start(task, new StoredOffsets(), Map.of());

    assertThatThrownBy(task::poll).isInstanceOf(RetriableException.class);
    now.addAndGet(PicsouSourceTask.BIND_TIMEOUT.toNanos() + 1);
    assertThatThrownBy(task::poll)
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessageContaining("address in use")
        .hasMessageContaining("picsou.listen");
  }

  @Test
  void stopsMoreThanOnceAndThenPollsNothing() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    task.poll();

    task.stop();
    task.stop();

    assertThat(receiver.closed).isTrue();
    assertThat(task.poll()).isNull();
  }

  @Test
  void stopsBeforeItWasStarted() {
    PicsouSourceTask task = new PicsouSourceTask();

    task.stop();

    assertThat(task.version()).isNotBlank();
  }

  static Frame run(long first, long last) {
    return Frame.of(
        LongStream.rangeClosed(first, last).mapToObj(k -> Entry.of(k, new byte[10])).toList());
  }

  @Test
  void theRecordThatStartsASnapshotHasTheGapHeader() throws Exception {
    PicsouSourceTask task = started(new StoredOffsets(), Map.of());
    Entry start = new Entry(90, null, null, List.of(new Header(Entry.START, null)));
    receiver.arriving.add(Frame.of(List.of(Entry.of(1, null))));
    receiver.arriving.add(Frame.of(List.of(start, Entry.of(91, null))));

    List<SourceRecord> records = task.poll();

    assertThat(records)
        .extracting(record -> record.headers().lastWithName(EntryHeaders.GAP) != null)
        .containsExactly(false, true, false);
    assertThat(header(records.get(1), EntryHeaders.GAP)).isEqualTo("1");
    records.forEach(record -> task.commitRecord(record, null));
    assertThat(receiver.durable).isEqualTo(91);
  }

  private PicsouSourceTask started(StoredOffsets stored, Map<String, String> extra) {
    PicsouSourceTask task =
        new PicsouSourceTask(
            (link, after, copy, tail) -> {
              openedAt.add(after.checksum().last());
              openedWith = tail;
              return receiver;
            },
            now::get,
            100);
    start(task, stored, extra);
    return task;
  }

  private static void start(
      PicsouSourceTask task, StoredOffsets stored, Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(extra);
    task.initialize(stored);
    task.start(TaskHost.embedded(settings));
  }

  private static Object header(SourceRecord record, String name) {
    return record.headers().lastWithName(name).value();
  }
}
