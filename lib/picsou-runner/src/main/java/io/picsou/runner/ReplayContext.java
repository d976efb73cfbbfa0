package io.picsou.runner;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** The context of a source task that starts at an earlier position. */
record ReplayContext(ReplayIndex.Position position, Map<String, String> configs)
    implements SourceTaskContext, OffsetStorageReader {
  @Override
  public OffsetStorageReader offsetStorageReader() {
    return this;
  }

  @Override
  @SuppressWarnings("unchecked") // tasks only read their offsets
  public <T> Map<String, Object> offset(Map<String, T> partition) {
    return partition.equals(position.partition()) ? (Map<String, Object>) position.offset() : null;
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
    partitions.forEach(each -> offsets.put(each, offset(each)));
    return offsets;
  }
}
