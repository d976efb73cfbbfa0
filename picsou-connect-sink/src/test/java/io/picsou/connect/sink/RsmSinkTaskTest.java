package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.EntryApplierFactory;
import io.picsou.rsm.file.FileApplier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sink with an applier class that the user provides. */
class RsmSinkTaskTest {
  /** A stand-in for a user's applier, which writes a log file. */
  public static final class Files implements EntryApplierFactory {
    @Override
    public EntryApplier open(Map<String, String> settings, String rsm) {
      return FileApplier.open(Path.of(settings.get("directory"), rsm + ".log"));
    }
  }

  @TempDir Path directory;

  private Map<String, String> settings(String type) {
    Map<String, String> settings = new HashMap<>();
    settings.put("topics", "log");
    settings.put("applier.class", type);
    settings.putAll(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));

    settings.put("applier.directory", directory.toString());
    return settings;
  }

  @Test
  void appliesTheTopicAcrossRestarts() {
    FakeWorker worker = new FakeWorker();
    worker.append(1, 20);
    for (int i = 0; i < 2; i++) {
      RsmSinkTask task = new RsmSinkTask();
      worker.run(task, settings(Files.class.getName()));
      worker.rounds(3);
      task.stop();
      worker.append(21 + 20 * i, 40 + 20 * i);
    }

    try (FileApplier log = FileApplier.open(directory.resolve("a.log"))) {
      assertThat(log.applied()).isEqualTo(40);
    }
  }

  @Test
  void aReplicaGetsItsNumberInTheSettingsOfItsApplier() {
    assertThat(directory.resolve("member-0").toFile().mkdir()).isTrue();
    Map<String, String> settings = settings(Files.class.getName());
    settings.put("rsm.replicas", "3");
    settings.put("applier.directory", directory + "/member-{replica}");
    FakeWorker worker = new FakeWorker();
    worker.append(1, 20);
    RsmSinkTasks task = new RsmSinkTasks();
    worker.run(task, settings);
    worker.round();
    task.stop();

    try (FileApplier log = FileApplier.open(directory.resolve("member-0/a.log"))) {
      assertThat(log.applied()).isEqualTo(20);
    }
  }

  @Test
  void anyExceptionOfAnApplierStopsOnlyItsReplica() {
    Map<String, String> settings = settings(Files.class.getName());
    settings.put("rsm.replicas", "3");
    settings.put("applier.directory", "an illegal\0path");
    FakeWorker worker = new FakeWorker();
    worker.append(1, 20);
    RsmSinkTasks task = new RsmSinkTasks();
    worker.run(task, settings);
    worker.rounds(2);
    assertThat(worker.paused).isTrue();
    task.stop();
  }

  @Test
  void refusesAClassThatAppliesNothing() {
    assertThat(new RsmSinkConnector().validate(settings("java.lang.String")).configValues())
        .filteredOn(value -> !value.errorMessages().isEmpty())
        .extracting(ConfigValue::name)
        .containsExactly("applier.class");
  }

  @Test
  void aStrayRecordStopsOnlyItsReplica() {
    Map<String, String> settings = settings(Files.class.getName());
    settings.putAll(Map.of("rsm.replicas", "3", "tasks.max", "3"));
    FakeWorker worker = new FakeWorker();
    worker.appendStray();
    RsmSinkTasks task = new RsmSinkTasks();
    worker.run(task, settings);
    worker.rounds(2);
    assertThat(worker.paused).isTrue();
    assertThat(worker.commit()).isEmpty();
    task.stop();
  }
}
