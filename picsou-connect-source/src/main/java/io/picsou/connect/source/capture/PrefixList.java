package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connector's prefixes and their {@link Coverage} in a source partition of its own. A task
 * cannot enumerate its offsets, so it could otherwise not find those of former prefixes. The offset
 * of a prefix does not hold its coverage. Only heartbeats carry the list, because a change event
 * needs its own offset. Not thread-safe.
 */
public final class PrefixList {
  public static final Map<String, String> PARTITION = Map.of("list", "prefixes");

  private static final Logger LOG = LoggerFactory.getLogger(PrefixList.class);
  private static final String PREFIXES = "prefixes";

  /** Offsets of 1.2.0 lack this field. */
  private static final String EFFECTS = "transforms";

  private final CaptureConfig config;
  private final ChangeRecords records;
  private final Map<String, Object> content;

  /**
   * The offsets that have yet to be stored, by partition. The list comes last: it must not say that
   * a prefix has a snapshot before the offset of that prefix does.
   */
  private final Map<Map<String, ?>, Map<String, ?>> due = new LinkedHashMap<>();

  /** Every offset has a revision, which users monitor. That of the list is the lowest of these. */
  private final Map<Map<String, ?>, Long> revisions = new HashMap<>();

  private boolean outdated;
  private long storedRevision;
  private long refreshMillis;

  public PrefixList(CaptureConfig config, StartPlan plan, ChangeRecords records) {
    this.config = config;
    this.records = records;
    this.content = content(plan);
    this.outdated = !plan.isListed();
    if (config.heartbeatTopic() == null) {
      LOG.warn(
          "Without heartbeats, this capture does not record its settings, so a change that corrupts"
              + " its topic can go unnoticed. Set {}, and keep {} above 0.",
          CaptureConfig.HEARTBEAT_TOPIC,
          CaptureConfig.HEARTBEAT_INTERVAL);
    }
    for (StartPlan.Start start : plan.starts()) {
      if (!start.recorded() && start.position() != null && start.position().snapshot() != null) {
        due.put(
            CaptureOffset.partition(start.prefix()),
            new CaptureOffset(start.position(), false, null).toMap());
      }
    }
  }

  /** Returns the list's offset for a plan, without a revision. */
  public static Map<String, Object> content(StartPlan plan) {
    Map<String, Set<String>> groups = new TreeMap<>();
    plan.settings()
        .forEach((prefix, text) ->
            groups.computeIfAbsent(text, key -> new TreeSet<>()).add(KeyList.encode(prefix)));
    String settings =
        groups.entrySet().stream()
            .map(each -> String.join(",", each.getValue()) + " " + each.getKey())
            .collect(Collectors.joining("\n"));
    Map<String, Object> content =
        new HashMap<>(
            Map.of(PREFIXES, KeyList.join(plan.used()), CaptureOffset.SETTINGS, settings));
    if (!plan.effects().isEmpty()) {
      content.put(
          EFFECTS,
          plan.effects().entrySet().stream()
              .map(each -> each.getKey() + "=" + each.getValue())
              .collect(Collectors.joining(" ")));
    }
    return content;
  }

  /** Returns the {@link StartPlan#effects} in the list's offset, which may be null. */
  static Map<String, String> parseEffects(Map<String, ?> offset) {
    Map<String, String> effects = new HashMap<>();
    for (String pair :
        Objects.toString(offset == null ? null : offset.get(EFFECTS), "").split(" ", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) {
        effects.put(parts[0], parts[1]);
      }
    }
    return effects;
  }

  /**
   * Returns the text of each prefix's coverage in the list's offset, which may be null.
   *
   * @throws ConnectException if the offset is invalid
   */
  public static Map<ByteString, String> parseSettings(Map<String, ?> offset) {
    Object text = offset == null ? null : offset.get(CaptureOffset.SETTINGS);
    Map<ByteString, String> settings = new HashMap<>();
    try {
      for (String line : Objects.toString(text, "").lines().toList()) {
        String[] parts = line.split(" ", 2);
        String coverage = Coverage.parse(parts.length < 2 ? "" : parts[1]).text();
        for (String prefix : parts[0].split(",", -1)) {
          settings.put(KeyList.decode(prefix), coverage);
        }
      }
    } catch (IllegalArgumentException e) {
      throw CaptureOffset.invalid(offset, e);
    }
    return settings;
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
    if (config.heartbeatTopic() == null) {
      return;
    }
    polled.forEach(each ->
        revisions.put(
            each.sourcePartition(), (Long) each.sourceOffset().get(CaptureOffset.REVISION)));
    long revision = Collections.min(revisions.values());
    boolean refresh =
        first.changes().isEmpty()
            || nowMillis - refreshMillis >= config.heartbeatInterval().toMillis();
    if (outdated || (refresh && revision != storedRevision)) {
      Map<String, Object> offset = new HashMap<>(content);
      offset.put(CaptureOffset.REVISION, revision);
      due.put(PARTITION, offset);
      outdated = false;
      storedRevision = revision;
      refreshMillis = nowMillis;
    }
    // All heartbeats have the same key. Within a partition, Kafka acknowledges them in this order.
    for (int i = 0; !due.isEmpty(); i++) {
      polled.add(i, withDueOffset(records.heartbeat(first.prefix(), first.position(), nowMillis)));
    }
  }

  private SourceRecord withDueOffset(SourceRecord record) {
    Map<String, ?> partition = due.keySet().iterator().next();
    return new SourceRecord(
        partition,
        due.remove(partition),
        record.topic(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value());
  }
}
