package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.capture.KeyDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Keeps the {@link KeyDigest} of each prefix in the offset of the {@link PrefixList}. Not
 * thread-safe.
 */
public final class KeyDigests {
  private static final String FIELD = "digests";

  /** The digests by percent-encoded prefix. */
  private final Map<String, KeyDigest> digests = new TreeMap<>();

  /** The last record with the list's offset, or null. */
  private SourceRecord list;

  private boolean changed;

  /** Reads the list's offset, which may be null. An invalid digest proves nothing. */
  public KeyDigests(Map<String, ?> offset) {
    for (String line :
        Objects.toString(offset == null ? null : offset.get(FIELD), "").lines().toList()) {
      String[] parts = line.split(" ", 2);
      KeyDigest digest = parts.length < 2 ? null : KeyDigest.parse(parts[1]);
      if (digest != null) {
        digests.put(parts[0], digest);
      }
    }
  }

  /** Returns null if the prefix has no digest. */
  KeyDigest of(ByteString prefix) {
    return digests.get(KeyList.encode(prefix));
  }

  /** Adds the digests to the list's offset in a poll, and repeats that offset for a new digest. */
  public void addTo(List<SourceRecord> polled, List<ChangeBuffer.Batch> batches) {
    for (ChangeBuffer.Batch batch : batches) {
      if (batch.digest() != null) {
        changed |=
            !batch.digest().equals(digests.put(KeyList.encode(batch.prefix()), batch.digest()));
      }
    }
    polled.replaceAll(
        each -> PrefixList.PARTITION.equals(each.sourcePartition()) ? withDigests(each) : each);
    if (changed && list != null) {
      polled.add(0, withDigests(list));
    }
  }

  private SourceRecord withDigests(SourceRecord record) {
    list = record;
    changed = false;
    if (digests.isEmpty()) {
      return record;
    }
    Map<String, Object> offset = new HashMap<>(record.sourceOffset());
    offset.put(
        FIELD,
        digests.entrySet().stream()
            .map(each -> each.getKey() + " " + each.getValue())
            .collect(Collectors.joining("\n")));
    return new SourceRecord(
        record.sourcePartition(),
        offset,
        record.topic(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value());
  }
}
