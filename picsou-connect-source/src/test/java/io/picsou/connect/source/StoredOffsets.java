package io.picsou.connect.source;

import io.picsou.connect.source.records.OffsetFormat;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** A task's context with the offsets that the worker has stored. */
final class StoredOffsets implements SourceTaskContext, OffsetStorageReader {
  private final Map<Map<String, ?>, Map<String, Object>> offsets = new HashMap<>();

  StoredOffsets with(String rsm, Map<String, Object> offset) {
    return with(OffsetFormat.partition(rsm, 0), offset);
  }

  StoredOffsets with(Map<String, ?> partition, Map<String, Object> offset) {
    offsets.put(partition, offset);
    return this;
  }

  @Override
  public Map<String, String> configs() {
    return Map.of();
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return this;
  }

  @Override
  public <T> Map<String, Object> offset(Map<String, T> partition) {
    return offsets.get(partition);
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      java.util.Collection<Map<String, T>> partitions) {
    Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
    partitions.forEach(each -> found.put(each, offset(each)));
    return found;
  }
}
