package io.picsou.connect.source.internal.capture;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Keeps the list of a connector's prefixes in a source partition of its own. A task cannot
 * enumerate its offsets, so it could otherwise not find those of former prefixes. Not thread-safe.
 */
public final class PrefixList {
  public static final Map<String, String> PARTITION = Map.of("list", "prefixes");

  private static final String PREFIXES = "prefixes";

  private final CaptureConfig config;
  private final ChangeRecords records;
  private final String prefixes;

  /** Every offset has a revision, which users monitor. That of the list is the lowest of these. */
  private final Map<Map<String, ?>, Long> revisions = new HashMap<>();

  private boolean stored;
  private long storedRevision;
  private long refreshMillis;

  public PrefixList(CaptureConfig config, StartPlan plan, ChangeRecords records) {
    this.config = config;
    this.records = records;
    this.prefixes = KeyList.join(plan.used());
    this.stored = plan.listed().containsAll(plan.used());
  }

  /**
   * Returns the prefixes in the list's offset, which may be null.
   *
   * @throws ConnectException if the offset is invalid
   */
  public static Set<ByteString> parse(Map<String, ?> offset) {
    Object prefixes = offset == null ? null : offset.get(PREFIXES);
    try {
      return prefixes == null ? Set.of() : Set.copyOf(KeyList.split(prefixes.toString()));
    } catch (IllegalArgumentException e) {
      throw CaptureOffset.invalid(offset, e);
    }
  }

  /**
   * Adds the list's offset to the records of a poll, if it is due.
   *
   * @param first the first batch of the poll
   */
  public void addTo(List<SourceRecord> polled, ChangeBuffer.Batch first, long nowMillis) {
    if (prefixes.isEmpty()) {
      return;
    }
    polled.forEach(
        each ->
            revisions.put(
                each.sourcePartition(), (Long) each.sourceOffset().get(CaptureOffset.REVISION)));
    long revision = Collections.min(revisions.values());
    Map<String, ?> offset = Map.of(PREFIXES, prefixes, CaptureOffset.REVISION, revision);
    boolean refresh =
        first.changes().isEmpty()
            || nowMillis - refreshMillis >= config.heartbeatInterval().toMillis();
    if (config.heartbeatTopic() == null) {
      stored = stored || replaceRedundantOffset(polled, offset);
    } else if (!stored || (refresh && revision != storedRevision)) {
      polled.add(
          0, withOffset(records.heartbeat(first.prefix(), first.position(), nowMillis), offset));
      stored = true;
      storedRevision = revision;
      refreshMillis = nowMillis;
    }
  }

  /**
   * A record does not need its offset if the next one of the poll supersedes it. That does not hold
   * with transformations, which may drop the next one.
   */
  private boolean replaceRedundantOffset(List<SourceRecord> polled, Map<String, ?> offset) {
    if (config.worker().hasTransformations()) {
      return false;
    }
    for (int i = 0; i + 1 < polled.size(); i++) {
      if (polled.get(i).sourcePartition().equals(polled.get(i + 1).sourcePartition())) {
        polled.set(i, withOffset(polled.get(i), offset));
        return true;
      }
    }
    return false;
  }

  private static SourceRecord withOffset(SourceRecord record, Map<String, ?> offset) {
    return new SourceRecord(
        PARTITION,
        offset,
        record.topic(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value());
  }
}
