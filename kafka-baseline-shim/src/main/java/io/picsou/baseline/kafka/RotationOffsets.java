package io.picsou.baseline.kafka;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.picsou.common.Timer;
import io.picsou.log.FileOffset;
import io.picsou.log.ResumableFileReader;
import io.picsou.rsm.file.FileConfig;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.zip.CRC32C;

/**
 * Stores a producer's source offset in a rotated log. The topic only shows the number of the last
 * published line, which cannot be found by counting once the oldest file has been deleted. As in
 * Connect, an offset is stored only after Kafka has acknowledged the records before it. Not
 * thread-safe.
 */
final class RotationOffsets {
  private static final String SEQUENCE = "seq";
  private static final String POSITION = "position";
  private static final String CHECKSUM = "checksum";
  private static final String FIRST_LINE = "first_line";

  private record Offset(FileOffset after, Map<String, Object> fields) {}

  private final Path path;

  /** The offsets of unacknowledged frames, whose number the producer's buffer limits. */
  private final Queue<Offset> pending = new ArrayDeque<>();

  private Offset acknowledged = new Offset(FileOffset.after(0), Map.of());

  /** The content of the file, or null if there is none. */
  private Offset stored;

  /** The checksum of line 1, which identifies the log until an offset does. It may be null. */
  private Long firstLine;

  private boolean topicHasRecords;
  private final Timer nextFlush = Timer.expired(Duration.ofSeconds(1));

  RotationOffsets(Path path) {
    this.path = path;
    if (Files.exists(path)) {
      stored = load();
      acknowledged = stored;
    }
  }

  ResumableFileReader open(FileConfig log) {
    return log.openReader(acknowledged.after(), acknowledged.fields());
  }

  /**
   * Checks that the file matches the topic, and creates it for a new topic.
   *
   * @param published the topic has this sender's share of all lines up to this one
   * @param hasRecords whether the topic has any record of this sender
   */
  void begin(long published, boolean hasRecords) {
    topicHasRecords = hasRecords;
    if (stored == null && hasRecords) {
      throw error(
          "does not exist, but the topic has records of this sender. Name the file of the earlier"
              + " run, or begin with a new topic",
          null);
    }
    if (acknowledged.after().sequence() > published) {
      throw error(
          "is at line %s, but the topic lacks line %s. If the topic is new, delete the file"
              .formatted(acknowledged.after().sequence(), published + 1),
          null);
    }
    flush();
  }

  /**
   * Stores the checksum of line 1 before that line is sent. A producer that stops before its first
   * offset counts from the oldest file again, which the rotator may have deleted meanwhile.
   */
  void checkFirstLine(byte[] line) {
    CRC32C checksum = new CRC32C();
    checksum.update(line);
    if (topicHasRecords && firstLine != null && firstLine != checksum.getValue()) {
      throw error(
          "belongs to a log with another first line. Restore the oldest file of that log, or begin"
              + " with a new topic",
          null);
    }
    firstLine = checksum.getValue();
    flush();
  }

  /** Adds the offset after a frame that was read. */
  void add(FileOffset after, Map<String, Object> fields) {
    pending.add(new Offset(after, fields));
  }

  /** Advances to the last offset at or before a line, and flushes if that is due. */
  void acknowledge(long published) {
    while (!pending.isEmpty() && pending.peek().after().sequence() <= published) {
      acknowledged = pending.remove();
    }
    if (!acknowledged.equals(stored) && nextFlush.isExpired()) {
      flush();
      nextFlush.reset();
    }
  }

  void flush() {
    Properties content = new Properties();
    acknowledged.fields().forEach((key, value) -> content.setProperty(key, value.toString()));
    content.setProperty(SEQUENCE, Long.toString(acknowledged.after().sequence()));
    content.setProperty(POSITION, Long.toString(acknowledged.after().position()));
    content.setProperty(CHECKSUM, Long.toString(acknowledged.after().checksum()));
    if (firstLine != null) {
      content.setProperty(FIRST_LINE, firstLine.toString());
    }
    Path next = Path.of(path + ".next");
    try (FileOutputStream out = new FileOutputStream(next.toFile())) {
      content.store(out, null);
      out.getFD().sync();
      Files.move(next, path, ATOMIC_MOVE);
    } catch (IOException e) {
      throw error("cannot be written", e);
    }
    stored = acknowledged;
  }

  private Offset load() {
    try (InputStream in = Files.newInputStream(path)) {
      Properties content = new Properties();
      content.load(in);
      Map<String, Object> fields = new HashMap<>();
      for (String key : content.stringPropertyNames()) {
        String value = content.getProperty(key);
        fields.put(key, value.matches("-?\\d+") ? Long.valueOf(value) : value);
      }
      if (fields.remove(FIRST_LINE) instanceof Long checksum) {
        firstLine = checksum;
      }
      if (fields.remove(SEQUENCE) instanceof Long sequence
          && fields.remove(POSITION) instanceof Long position
          && fields.remove(CHECKSUM) instanceof Long checksum) {
        return new Offset(new FileOffset(sequence, position, checksum), fields);
      }
      throw error("is not the offsets file of a shim. Name another file", null);
    } catch (IOException | IllegalArgumentException e) {
      throw error("cannot be read", e);
    }
  }

  private ShimException error(String problem, Exception cause) {
    return new ShimException("%s %s %s".formatted(SourceSettings.OFFSETS, path, problem), cause);
  }
}
