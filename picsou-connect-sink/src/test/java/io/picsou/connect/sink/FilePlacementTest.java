package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.rsm.file.FileApplier;
import io.picsou.rsm.file.LogFiles;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a file sink whose replicas Connect spreads over workers, and moves between them. */
class FilePlacementTest {
  private final FakeWorker worker = new FakeWorker();
  private final Map<String, String> settings =
      new HashMap<>(Map.of("name", "placed", "topics", "log"));

  @TempDir Path directory;
  private SinkTask task;

  @BeforeEach
  void fillTopic() {
    worker.append(1, 10);
  }

  @AfterEach
  void stop() {
    if (task != null) {
      task.stop();
    }
  }

  /** Replaces the task by one for a path, and lets it catch up with partition 0. */
  private void run(String path) throws ReflectiveOperationException {
    stop();
    settings.put("file.path", directory.resolve(path).toString());
    FileSinkConnector connector = new FileSinkConnector();
    connector.start(settings);
    task = (SinkTask) connector.taskClass().getConstructor().newInstance();
    worker.run(task, connector.taskConfigs(1).get(0));
    for (int i = 0; i < 8; i++) {
      worker.round();
      worker.commit();
    }
  }

  /** Assigns another partition with the same records to the task. */
  private void deliver(int partition) {
    task.open(List.of(new TopicPartition("log", partition)));
    task.put(worker.topic.values().stream().map(each -> inPartition(each, partition)).toList());
  }

  private static SinkRecord inPartition(SinkRecord record, int partition) {
    return new SinkRecord(
        "log",
        partition,
        null,
        null,
        null,
        record.value(),
        record.kafkaOffset(),
        null,
        record.timestampType(),
        record.headers());
  }

  private long entries(String path) {
    return LogFiles.verify(directory.resolve(path)).entries();
  }

  private static String stall() throws JMException {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName name = new ObjectName("io.picsou:type=stall,connector=\"placed\",partition=0");
    return server.isRegistered(name) ? (String) server.getAttribute(name, "Reason") : null;
  }

  @Test
  void eachReplicaWritesItsOwnFileAndFurtherPartitionsAreIgnored() throws Exception {
    settings.put("rsm.replicas", "2");
    run("b-{replica}");
    deliver(1);
    deliver(2);

    assertThat(entries("b-0")).isEqualTo(entries("b-1")).isEqualTo(10);
    assertThat(directory.resolve("b-2")).doesNotExist();
  }

  @Test
  void replicasMustNotShareAFile() {
    settings.putAll(Map.of("rsm.replicas", "2", "file.path", "b"));

    assertThat(new FileSinkConnector().validate(settings).configValues())
        .filteredOn(value -> value.name().equals("file.path"))
        .flatMap(ConfigValue::errorMessages)
        .singleElement()
        .asString()
        .contains("add {replica}");
  }

  @Test
  void aFailedCopyStopsOnlyItsReplica() throws Exception {
    settings.put("rsm.replicas", "2");
    Files.writeString(directory.resolve("b-0"), "This is somebody else's file.");
    run("b-{replica}");
    deliver(1);

    assertThat(entries("b-1")).isEqualTo(10);
    assertThat(stall()).contains("b-0", "tries again");
    assertThat(worker.paused).isTrue();
    assertThat(worker.committed).isZero();
  }

  @Test
  void anOrdinaryRecordFailsTheTaskOfSeveralReplicasToo() {
    settings.put("rsm.replicas", "2");
    worker.appendStray();

    assertThatThrownBy(() -> run("b-{replica}")).hasMessageContaining("ordinary topics");
  }

  @Test
  void waitsForTheLockOfAnotherWriter() throws Exception {
    try (FileApplier other = FileApplier.open(directory.resolve("b"))) {
      run("b");
      assertThat(stall()).contains(directory.resolve("b").toString(), "kill that worker");
      assertThat(worker.committed).isEqualTo(other.applied());
    }
    worker.append(11, 20);
    worker.rounds(2);

    assertThat(entries("b")).isEqualTo(20);
    assertThat(stall()).isNull();
  }

  @Test
  void waitsForItsDirectory() throws Exception {
    run("mount/b");
    assertThat(stall()).contains("mount/b", "storage that all workers share");

    Files.createDirectory(directory.resolve("mount"));
    worker.round();

    assertThat(entries("mount/b")).isEqualTo(10);
    assertThat(stall()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 15})
  void reportsANewCopyOnAnotherDiskUntilItIsAccepted(int last) throws Exception {
    run("first");
    worker.append(11, last);
    for (int rebalance = 0; rebalance < 2; rebalance++) {
      run("second");
      assertThat(entries("second")).isEqualTo(last);
      assertThat(stall()).contains("second.misplaced", "storage that all workers share");
    }

    Files.delete(directory.resolve("second.misplaced"));
    worker.round();
    assertThat(stall()).isNull();

    run("first");
    assertThat(entries("first")).isEqualTo(last);
    assertThat(stall()).isNull();
  }

  @Test
  void reportsANewCopyInAnEmptyDirectory() throws Exception {
    Files.createDirectory(directory.resolve("first"));
    Files.createDirectory(directory.resolve("second"));
    run("first");
    run("second");
    assertThat(stall()).contains("second.misplaced");
    run("first");
    assertThat(stall()).isNull();
  }

  @Test
  void aDeletedCopyIsNotMisplaced() throws Exception {
    run("b");
    Files.delete(directory.resolve("b"));
    run("b");

    assertThat(entries("b")).isEqualTo(10);
    assertThat(stall()).isNull();
  }

  @Test
  void commitsItsFirstEntriesAtOnce() throws Exception {
    worker.topic.clear();
    run("b");
    worker.commitRequested = false;
    worker.append(1, 1);
    worker.round();

    assertThat(worker.commitRequested).isTrue();
  }
}
