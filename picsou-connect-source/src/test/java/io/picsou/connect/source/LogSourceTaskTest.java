package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.TaskHost;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.RsmException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class LogSourceTaskTest {
  private RsmException failure;
  private int readsBeforeFailure;
  private int closed;
  private long nowNanos;
  private boolean caughtUp;
  private long first = 1;

  @Test
  void anUnreachableServerIsPolledAgain() throws Exception {
    LogSourceTask task = started();
    failure = new RsmException("away", true, null);
    assertThatThrownBy(task::poll).isInstanceOf(RetriableException.class).hasMessage("away");

    failure = null;
    assertThat(task.poll()).hasSize(2);
  }

  @Test
  void aGapFailsTheTask() {
    LogSourceTask task = started();
    failure = RsmException.fatal("gap");

    assertThatThrownBy(task::poll)
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessage("gap");
  }

  @Test
  void theRecordAfterAGapHasTheGapHeader() throws Exception {
    LogSourceTask task = started();
    assertThat(task.poll()).allMatch(each -> gap(each) == null);
    first = 1_000;
    assertThat(task.poll()).extracting(LogSourceTaskTest::gap).containsExactly("2", null);
  }

  @Test
  void aPollSoonAfterAnotherCollectsEntriesUntilItIsFull() throws Exception {
    LogSourceTask task = afterAPoll();

    assertThat(task.poll()).hasSize(6);
    task.stop();
  }

  @Test
  void aFailureWhileCollectingLosesNoEntry() throws Exception {
    LogSourceTask task = afterAPoll();
    failure = new RsmException("unreachable", true, null);
    readsBeforeFailure = 2;

    assertThat(task.poll()).hasSize(4);
    failure = null;
    assertThatThrownBy(task::poll).isInstanceOf(RetriableException.class);
    assertThat(task.poll()).hasSize(6);
    task.stop();
  }

  @Test
  void doesNotSleepBetweenThePartsOfAFrame() throws Exception {
    caughtUp = true;
    LogSourceTask task = started();
    task.maxRecords = 1;
    assertThat(task.poll()).hasSize(1);
    assertThat(task.maySleep()).isFalse();
    assertThat(task.poll()).hasSize(1);
    assertThat(task.maySleep()).isTrue();
  }

  @Test
  void aLastingOutageIsAStallUntilAReadSucceeds() throws Exception {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName stall = new ObjectName("io.picsou:type=stall,connector=\"n\",partition=0");
    LogSourceTask task = afterAPoll();
    failure = new RsmException("no log", true, null);
    assertThatThrownBy(task::poll).hasMessage("no log");
    assertThat(server.isRegistered(stall)).isFalse();

    nowNanos += Duration.ofSeconds(5).toNanos();
    assertThatThrownBy(task::poll).hasMessage("no log");
    assertThat(server.getAttribute(stall, "Reason")).isEqualTo("no log. Move it.");

    failure = null;
    assertThat(task.poll()).isNotEmpty();
    assertThat(server.isRegistered(stall)).isFalse();
    task.stop();
  }

  private LogSourceTask afterAPoll() throws InterruptedException {
    LogSourceTask task = new Fake();
    task.initialize(new StoredOffsets());
    task.start(
        Map.of(
            "name",
            "n",
            "topic",
            "log",
            "rsm.id",
            "a",
            "file.path",
            "unused",
            "poll.max.records",
            "6",
            "value.converter",
            "ByteArray"));
    assertThat(task.poll()).hasSize(2);

    return task;
  }

  private static Object gap(SourceRecord record) {
    Header header = record.headers().lastWithName("picsou.gap");
    return header == null ? null : header.value();
  }

  @Test
  void stopClosesOnceAndEndsPolling() throws Exception {
    LogSourceTask task = started();

    task.stop();
    task.stop();

    assertThat(closed).isEqualTo(1);
    assertThat(task.poll()).isNull();
  }

  private LogSourceTask started() {
    LogSourceTask task = new Fake();
    task.initialize(new StoredOffsets());
    task.start(TaskHost.embedded(Map.of("topic", "log", "rsm.id", "a", "file.path", "unused")));
    return task;
  }

  private final class Fake extends LogSourceTask {
    Fake() {
      super(FileSourceConnector.SETTINGS, FileSourceConnector.OFFSETS);
    }

    @Override
    UnreadEntries unread() {
      return new UnreadEntries(/* isReadable= */ false, caughtUp, Optional.empty());
    }

    @Override
    long nanoTime() {
      return nowNanos;
    }

    @Override
    String outageRemedy() {
      return "Move it.";
    }

    @Override
    CommittedLogReader open(AbstractConfig config, Map<String, Object> offset) {
      return new CommittedLogReader() {
        @Override
        public Frame read(int maxBytes, Duration timeout) {
          if (failure != null && readsBeforeFailure-- <= 0) {
            throw failure;
          }
          return PicsouSourceTaskTest.run(first, first + 1);
        }

        @Override
        public void close() {
          closed++;
        }
      };
    }

    @Override
    Map<String, Object> offset(long last, long bytes) {
      return OffsetFormat.offset(last);
    }
  }
}
