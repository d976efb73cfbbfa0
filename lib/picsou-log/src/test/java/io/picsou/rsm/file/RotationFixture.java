package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.rsm.file.RotatedLog.Rotator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A source that has read the first line of a log, which logrotate would rotate. */
abstract class RotationFixture {
  final List<String> lines = new ArrayList<>();
  RotatedLog log;
  RotationFollower reader;
  FileOffset offset = FileOffset.after(0);
  Map<String, ?> fields = Map.of();
  private long now;
  private String names = Rotator.LOGROTATE.names;
  private List<String> allowed = List.of();

  @BeforeEach
  void readTheFirstFile(@TempDir Path directory) throws Exception {
    log = new RotatedLog(directory, Rotator.LOGROTATE);
    log.append("id,state\n");
    restart();
    read();
  }

  @AfterEach
  void stop() {
    reader.close();
  }

  void restart() {
    if (reader != null) {
      reader.close();
    }
    RotationSettings settings = new RotationSettings(log.path, log.pattern(), names, allowed);
    reader = open(settings, offset, fields);
  }

  RotationFollower open(RotationSettings settings, FileOffset after, Map<String, ?> further) {
    return new RotationFollower(settings, after, further, Disk.LOCAL, () -> now);
  }

  /** Restarts with other settings. */
  void declare(String template, String... allow) {
    names = template;
    allowed = List.of(allow);
    restart();
  }

  /** Restarts with an offset that an operator has written. */
  void restartAt(int sequence, Map<String, ?> given) {
    lines.subList(sequence, lines.size()).clear();
    offset = FileOffset.after(sequence);
    fields = given;
    restart();
  }

  static long inode(Path file) throws IOException {
    return (Long) Files.getAttribute(file, "unix:ino");
  }

  /** Reads until all waits have ended. */
  List<String> read() throws InterruptedException {
    for (int round = 0; round < 4; round++) {
      for (Frame frame = reader.poll(1_000); frame != null; frame = reader.poll(1_000)) {
        for (Entry entry : frame.entries()) {
          lines.add(new String(entry.payload(), UTF_8));
          assertThat(entry.sequence()).isEqualTo(lines.size());
        }
        offset = reader.offsetAfter(frame.last());
        fields = reader.offsetFields();
      }
      now += PollingReader.REWRITE_TIMEOUT.toNanos();
    }
    return lines;
  }

  void rotateAndAppend(String... texts) throws IOException {
    for (String text : texts) {
      log.rotate();
      log.append(text);
    }
  }

  void assertStopsBefore(long line, String reason) {
    assertThatThrownBy(this::read)
        .hasMessageContainingAll(
            line == 1 ? "from its beginning" : "cannot be followed after line " + (line - 1),
            reason);
    assertThat(lines).hasSize((int) line - 1);
  }

  static String numbered(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(line -> line + "\n").collect(joining());
  }

  Path named(String suffix) {
    return Path.of(log.path + suffix);
  }
}
