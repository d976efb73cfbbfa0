package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.sink.topic.DroppedRecordDetector;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker drops records in a converter or a transform, before they reach a sink task. */
class DroppedRecordsTest {
  enum Sink {
    APPLIER,
    SENDER
  }

  private final FakeWorker worker = new FakeWorker();
  private final FakeSender sender = new FakeSender();
  private final Target target = new Target();
  private boolean receiversLackEntry9;
  private long now;
  private SinkTask task;

  private static final class Target implements EntryApplier {
    long applied;

    @Override
    public long applied() {
      return applied;
    }

    @Override
    public void apply(Frame frame) {
      applied = Math.max(applied, frame.last());
    }

    @Override
    public void flush() {
      // Every entry is durable at once.
    }

    @Override
    public void close() {
      // There is nothing to release.
    }
  }

  private void run(Sink sink, String setting, String value) {
    Map<String, String> settings = new HashMap<>();
    if (sink == Sink.SENDER) {
      settings.putAll(PicsouSinkTaskTest.SETTINGS);
      task =
          new PicsouSinkTask(
              (link, quorum, after, fingerprint, checksum) -> sender.openedAt(after), () -> now);
    } else {
      settings.putAll(Map.of("topics", "log", "file.path", "unused"));
      task =
          new ApplierSinkTask(FileSinkConnector.SETTINGS, 0, () -> now) {
            @Override
            SinkTarget newTarget(AbstractConfig config) {
              return rsm -> target;
            }
          };
    }
    settings.put("name", "dropping");
    settings.put(setting, value);
    worker.run(task, settings);
  }

  @AfterEach
  void stop() {
    task.stop();
  }

  /** Runs the worker, which commits only when the task has asked for that. */
  private void work() {
    for (int i = 0; i < 40; i++) {
      try {
        worker.round();
      } catch (RetriableException e) {
        // The worker repeats the call, and the task keeps running.
      }
      if (receiversLackEntry9) {
        sender.requestHistory(9, 9);
      } else {
        sender.quacked = sender.offered;
      }
      if (worker.commitRequested) {
        worker.commitRequested = false;
        worker.commit();
      }
      now += DroppedRecordDetector.INTERVAL.toNanos();
    }
  }

  private static String stallReason() throws JMException {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    Set<ObjectName> names = server.queryNames(new ObjectName("io.picsou:type=stall,*"), null);
    for (ObjectName name : names) {
      if (name.toString().contains("dropping")) {
        return (String) server.getAttribute(name, "Reason");
      }
    }
    return null;
  }

  @ParameterizedTest
  @EnumSource
  void failsIfTheConverterRejectsEveryRecord(Sink sink) {
    worker.append(1, 3);
    worker.drops = record -> true;
    run(sink, "errors.tolerance", "all");

    assertThatThrownBy(this::work)
        .isExactlyInstanceOf(ConnectException.class)
        .hasMessageContainingAll("log-0 from offset 0 to 2", "errors.tolerance", "value.converter");
    assertThat(worker.commit()).isEmpty();
    assertThat(worker.committed).isZero();
  }

  /** The first poll reaches the end of the topic before the task learns any position. */
  @ParameterizedTest
  @EnumSource
  void failsIfATransformDropsEveryRecordOfARunningLog(Sink sink) {
    worker.append(1_000_001, 1_009_000);
    worker.topic.headMap(5_000L).clear();
    worker.committed = 8_990;
    target.applied = 1_008_990;
    worker.drops = record -> true;
    run(sink, "transforms", "filter");

    assertThatThrownBy(this::work).hasMessageContaining("The setting transforms");
    assertThat(worker.committed).isEqualTo(8_990);
  }

  @ParameterizedTest
  @EnumSource
  void reportsDroppedEntriesAndFailsAtTheNextOne(Sink sink) throws JMException {
    worker.append(1, 10);
    worker.drops = record -> record.kafkaOffset() == 8 || record.kafkaOffset() == 9;
    run(sink, "transforms", "filter");
    work();

    assertThat(stallReason()).contains("from offset 8 to 9", "transforms");
    assertThat(worker.committed).isEqualTo(8);
    worker.append(11, 11);
    sender.connected = true;
    receiversLackEntry9 = true;
    assertThatThrownBy(this::work).hasMessageContainingAll("entry 9 belongs", "transforms");
  }

  @ParameterizedTest
  @EnumSource
  void survivesDroppedStrayRecordsAfterARestart(Sink sink) throws JMException {
    worker.append(1, 10);
    worker.committed = 10;
    target.applied = 10;
    for (int i = 0; i < 20; i++) {
      worker.appendStray();
    }
    worker.drops = record -> record.headers().isEmpty();
    run(sink, "errors.tolerance", "all");
    work();
    worker.append(11, 12);
    work();

    assertThat(stallReason()).isNull();
    assertThat(worker.committed).isEqualTo(32);
  }

  @ParameterizedTest
  @EnumSource
  void survivesAFilteredStrayRecordBeforeTheFirstEntry(Sink sink) throws JMException {
    worker.appendStray();
    worker.drops = record -> record.headers().isEmpty();
    run(sink, "transforms", "filter");
    work();
    worker.append(1, 2);
    work();

    assertThat(stallReason()).isNull();
    assertThat(worker.committed).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void doesNotMistakeOffsetsWithoutRecordsForDrops(Sink sink) throws JMException {
    worker.committed = 5_000;
    target.applied = 100;
    run(sink, "errors.tolerance", "all");
    work();
    worker.topic.put(5_003L, FakeWorker.record(5_003, Entry.of(101, new byte[8])));
    worker.appendMarker(102);
    work();

    assertThat(stallReason()).isNull();
    assertThat(worker.committed).isEqualTo(5_006);
  }
}
