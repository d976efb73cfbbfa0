package io.picsou.runner;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.log.LockFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * A JSON file with the source offsets of a pipeline's connectors and the next offsets of its
 * topics. {@link #save} replaces the file atomically, so a crash leaves either the old or the new
 * state. A lock file keeps other pipelines out. Thread-safe.
 */
final class OffsetsFile implements AutoCloseable {
  static final ObjectMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_LONG_FOR_INTS).build();

  /**
   * A source partition with this field holds an earlier offset of the log, from which a replay can
   * start after a restart.
   */
  private static final String EARLIER = "earlier";

  /** Earlier offsets are thinned out until they are about this many entries apart, or more. */
  private static final long MIN_SPACING = 4096;

  /** The JSON structure of the file. */
  private record Content(Map<String, List<SourceOffset>> connectors, Map<String, Long> topics) {}

  private record SourceOffset(Map<String, Object> partition, Map<String, Object> offset) {}

  private final Path file;
  private final LockFile lock;
  private final Map<String, Map<Map<String, ?>, Map<String, ?>>> connectors = new TreeMap<>();
  private final Map<String, Long> topics = new TreeMap<>();
  private final Map<String, RotationJournal> journals = new HashMap<>();
  private boolean dirty;

  private OffsetsFile(Path file, LockFile lock) {
    this.file = file;
    this.lock = lock;
  }

  /**
   * Opens the file. If it does not exist, it is created when the first offsets are saved.
   *
   * @throws InvalidConfigurationException if it is corrupt, in use or inaccessible
   */
  static OffsetsFile open(Path path) {
    Path file = path.toAbsolutePath();
    LockFile lock = lock(file);
    try {
      OffsetsFile offsets = new OffsetsFile(file, lock);
      offsets.load();
      offsets.save();
      return offsets;
    } catch (IOException e) {
      release(lock);
      throw new InvalidConfigurationException(
          List.of(file + ": the offsets cannot be saved; name another file with --offsets: " + e));
    } catch (RuntimeException e) {
      release(lock);
      throw e;
    }
  }

  private static LockFile lock(Path file) {
    Path lockFile = file.resolveSibling(file.getFileName() + ".lock");
    String inUse = file + ": the offsets are in use by another run; name another with --offsets";
    try {
      return LockFile.acquire(
          lockFile, holder -> new InvalidConfigurationException(List.of(inUse)));
    } catch (IOException e) {
      throw new InvalidConfigurationException(
          List.of(lockFile + ": cannot be locked; name another file with --offsets: " + e));
    }
  }

  private static void release(LockFile lock) {
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Loads the file and marks it as dirty, because after a failed fsync the content that we read may
   * not be on disk.
   */
  private void load() {
    if (!Files.exists(file)) {
      return;
    }
    Content content = parse(TextFile.read(file));
    dirty = true;
    topics.putAll(content.topics());
    content
        .connectors()
        .forEach((name, list) -> list.forEach(o -> put(name, o.partition(), o.offset())));
  }

  private Content parse(String text) {
    String problem = "'connectors' or 'topics' is missing";
    try {
      Content content = JSON.readValue(text, Content.class);
      if (content != null && content.connectors() != null && content.topics() != null) {
        return content;
      }
    } catch (JsonProcessingException e) {
      problem = e.getOriginalMessage();
    }
    throw new InvalidConfigurationException(
        List.of(file + ": the offsets cannot be read; fix or delete the file: " + problem));
  }

  private void put(String connector, Map<String, ?> partition, Map<String, ?> offset) {
    connectors.computeIfAbsent(connector, name -> new LinkedHashMap<>()).put(partition, offset);
  }

  /** The offset of the next record of a topic. */
  synchronized long next(String topic) {
    return topics.getOrDefault(topic, 0L);
  }

  /**
   * Records the offsets of a connector's confirmed records. They are durable after {@link #save}.
   */
  synchronized void confirmed(String connector, List<InFlightRecords.Released> runs) {
    runs.forEach(run -> confirmed(connector, run));
  }

  /** Loads the offsets of a connector's rotated files into an index, and saves its later ones. */
  synchronized void keep(String connector, Map<String, ?> partition, RotationIndex index) {
    try {
      journals.put(
          connector,
          new RotationJournal(file, connector, index, partition, history(connector, partition)));
    } catch (IOException e) {
      throw new InvalidConfigurationException(
          List.of(file + ": the offsets of the rotated files cannot be kept: " + e));
    }
  }

  @SuppressWarnings("ReferenceEquality") // It only skips repeated lookups.
  private void confirmed(String connector, InFlightRecords.Released released) {
    topics.merge(released.topic().name(), released.end(), Math::max);
    Map<Map<String, ?>, Map<String, ?>> latest = new HashMap<>();
    Map<String, ?> previousPartition = null;
    for (int i = released.records().size() - 1; i >= 0; i--) {
      SourceRecord record = released.records().get(i);
      // Going backwards, the first offset of a source partition is its latest. Most sources have
      // only one partition.
      if (record.sourcePartition() != null && record.sourcePartition() != previousPartition) {
        previousPartition = record.sourcePartition();
        latest.putIfAbsent(record.sourcePartition(), record.sourceOffset());
      }
    }
    latest.forEach((partition, offset) -> {
      if (released.topic().isLog() && LogOffsets.identifiesLog(offset)) {
        keepEarlier(connector, partition, released.records().get(0).sourceOffset());
      }
      if (journals.containsKey(connector)) {
        journals.get(connector).confirm(LogOffsets.sequence(offset));
      }
      put(connector, partition, offset);
    });
    dirty = true;
  }

  /**
   * Adds an earlier offset, and thins out the others. Their spacing grows with their age, so that a
   * few dozen cover any log, and a replay skips no more entries than it is behind.
   */
  private void keepEarlier(String connector, Map<String, ?> partition, Map<String, ?> offset) {
    long head = LogOffsets.sequence(offset);
    List<Long> kept = new ArrayList<>(history(connector, partition).keySet());
    put(connector, earlier(partition, head), LogOffsets.forReplay(offset));
    Map<Map<String, ?>, Map<String, ?>> stored = connectors.get(connector);
    kept.removeIf(sequence -> !stored.containsKey(earlier(partition, sequence)));
    long above = head;
    for (int i = kept.size() - 1; i > 0; i--) {
      if (above - kept.get(i - 1) <= Math.max(MIN_SPACING, head - above)) {
        stored.remove(earlier(partition, kept.get(i)));
      } else {
        above = kept.get(i);
      }
    }
  }

  private static Map<String, ?> earlier(Map<String, ?> partition, long sequence) {
    Map<String, Object> key = new HashMap<>(partition);
    key.put(EARLIER, sequence);
    return key;
  }

  /**
   * Returns the current and earlier offsets of a log by sequence number. It forgets those after the
   * current one, which remain when a user has reset it.
   */
  synchronized NavigableMap<Long, Map<String, ?>> history(
      String connector, Map<String, ?> partition) {
    Map<Map<String, ?>, Map<String, ?>> stored = connectors.getOrDefault(connector, Map.of());
    long head = LogOffsets.sequence(stored.get(partition));
    NavigableMap<Long, Map<String, ?>> history = new TreeMap<>();
    for (Map<String, ?> key : List.copyOf(stored.keySet())) {
      long sequence = LogOffsets.sequence(stored.get(key));
      if (key.equals(partition) || key.equals(earlier(partition, sequence))) {
        if (sequence > head) {
          stored.remove(key);
        } else {
          history.put(sequence, stored.get(key));
        }
      }
    }
    return history;
  }

  /** Writes the file if something has changed; returns once it would survive a power cut. */
  synchronized void save() throws IOException {
    if (!dirty) {
      return;
    }
    for (RotationJournal journal : journals.values()) {
      journal.save();
    }
    replace(file, JSON.writeValueAsBytes(content()));
    dirty = false;
  }

  /** Replaces the content of a file atomically and durably. */
  static void replace(Path file, byte[] content) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".next");
    try (FileChannel out =
        FileChannel.open(
            next,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);

    try (FileChannel directory = FileChannel.open(file.getParent(), StandardOpenOption.READ)) {
      directory.force(true);
    }
  }

  private Content content() {
    Map<String, List<SourceOffset>> all = new TreeMap<>();
    connectors.forEach((name, offsets) -> {
      List<SourceOffset> list = new ArrayList<>();
      offsets.forEach((partition, offset) ->
          list.add(new SourceOffset(new TreeMap<>(partition), new TreeMap<>(offset))));
      all.put(name, list);
    });
    return new Content(all, topics);
  }

  /** Returns the view of the offsets for one connector's task. */
  OffsetStorageReader reader(String connector) {
    return new Reader(connector);
  }

  @Override
  public void close() {
    release(lock);
  }

  private synchronized Map<String, Object> offset(String connector, Map<String, ?> partition) {
    Map<String, ?> offset = connectors.getOrDefault(connector, Map.of()).get(partition);
    return offset == null ? null : new HashMap<>(offset);
  }

  private final class Reader implements OffsetStorageReader {
    private final String connector;

    Reader(String connector) {
      this.connector = connector;
    }

    @Override
    public <T> Map<String, Object> offset(Map<String, T> partition) {
      return OffsetsFile.this.offset(connector, partition);
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        Collection<Map<String, T>> partitions) {
      Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
      for (Map<String, T> partition : partitions) {
        Map<String, Object> offset = offset(partition);
        if (offset != null) {
          found.put(partition, offset);
        }
      }
      return found;
    }
  }
}
