package io.picsou.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import io.picsou.runner.ReplayIndex.Position;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a {@link RotationIndex} beside the offsets file, as one line of JSON for each rotated
 * file. A commit only appends the files that it has finished, so its cost does not grow with the
 * archive. Not thread-safe.
 */
final class RotationJournal {
  private record Line(Map<String, ?> partition, Map<String, ?> offset) {}

  private static final Logger LOG = LoggerFactory.getLogger(RotationJournal.class);

  private final Path file;
  private final RotationIndex index;

  /** The last committed line, and how many lines the journal has. */
  private long committed;

  private long lines;

  /**
   * Fills an index with the stored offsets, and writes the journal again.
   *
   * @param known the offsets of the offsets file. Later lines of the journal are void, because a
   *     crash or a reset has taken them back
   */
  RotationJournal(
      Path offsets,
      String connector,
      RotationIndex index,
      Map<String, ?> partition,
      NavigableMap<Long, Map<String, ?>> known)
      throws IOException {
    this.file =
        offsets.resolveSibling(
            offsets.getFileName() + "." + URLEncoder.encode(connector, UTF_8) + ".rotated");
    this.index = index;
    this.committed = known.isEmpty() ? 0 : known.lastKey();
    NavigableMap<Long, Map<String, ?>> all = new TreeMap<>();
    if (Files.exists(file)) {
      try (MappingIterator<Line> stored =
          OffsetsFile.JSON.readerFor(Line.class).readValues(file.toFile())) {
        while (stored.hasNextValue()) {
          Line line = stored.nextValue();
          if (partition.equals(line.partition())) {
            all.put(LogOffsets.sequence(line.offset()), line.offset());
          }
        }
      } catch (JsonProcessingException e) {
        LOG.warn(
            "{} ends with an incomplete line, as after a crash: {}", file, e.getOriginalMessage());
      }
    }
    all.putAll(known);
    all.subMap(0L, false, committed, true)
        .forEach((line, offset) -> index.add(new Position(line, partition, offset)));
    rewrite();
  }

  /** Lets the next {@link #save} include the files that end at or before a line. */
  void confirm(long sequence) {
    committed = Math.max(committed, sequence);
  }

  /** Returns once the offsets of the finished files would survive a power cut. */
  void save() throws IOException {
    List<Position> added = index.takeFinished(committed);
    if (added.isEmpty()) {
      return;
    }
    if (lines == 0 || lines + added.size() > 2L * index.size()) {
      rewrite();
    } else {
      Files.write(file, encode(added), StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
      lines += added.size();
    }
  }

  private void rewrite() throws IOException {
    List<Position> unused = index.takeFinished(committed);
    List<Position> finished = index.finishedUpTo(committed);
    if (!finished.isEmpty() || Files.exists(file)) {
      OffsetsFile.replace(file, encode(finished));
    }
    lines = finished.size();
  }

  private static byte[] encode(List<Position> positions) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Position each : positions) {
      bytes.write(
          OffsetsFile.JSON.writeValueAsBytes(
              new Line(each.partition(), new TreeMap<>(each.offset()))));
      bytes.write('\n');
    }
    return bytes.toByteArray();
  }
}
