package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.capture.Position;
import io.picsou.etcd.replication.capture.SnapshotMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides from the stored offsets where each prefix starts, and refuses settings with which the
 * topic would become wrong. An offset without {@link Coverage} is taken to match the settings.
 *
 * <p>A prefix that is added again resumes from its offset. A capture that has skipped its snapshot
 * takes it once the snapshot mode asks for one. A change of a transformation that rewrites no
 * records, or between a named converter and the worker's default, only causes a warning.
 *
 * @param starts one for each configured prefix
 * @param isListed whether the stored {@link PrefixList} is up to date
 * @param used the prefixes that are configured or have an offset, except for the empty one
 * @param settings the text of each prefix's {@link Coverage} from now on, as far as it is known
 * @param effects the {@link Transformations#effect} of each checksum in those settings, as far as
 *     it is known
 */
public record StartPlan(
    List<Start> starts,
    boolean isListed,
    Set<ByteString> used,
    Map<ByteString, String> settings,
    Map<String, String> effects) {
  private static final Logger LOG = LoggerFactory.getLogger(StartPlan.class);

  /** The remedy that always gives an exact copy. */
  static final String START_OVER =
      "stop the connector, delete its offsets, and resume it with an empty topic";

  /**
   * Where one prefix starts.
   *
   * @param position null if it has no offset
   * @param settings the {@link Coverage} of its new offsets
   * @param recorded whether it has an offset, and the list has that coverage already
   */
  public record Start(
      ByteString prefix,
      Position position,
      boolean tombstoneDue,
      String settings,
      boolean recorded) {}

  /**
   * Reads the offsets, and compares them with the settings.
   *
   * @throws ConnectException that names the changed setting and the remedies
   */
  public static StartPlan of(CaptureConfig config, OffsetStorageReader storage) {
    List<ByteString> prefixes = config.prefixes();
    Map<String, Object> list = storage.offset(PrefixList.PARTITION);
    Set<ByteString> listed = PrefixList.parse(list);
    Map<ByteString, String> recorded = PrefixList.parseSettings(list);
    Map<String, String> recordedEffects = PrefixList.parseEffects(list);
    Map<ByteString, CaptureOffset> stored = read(storage, prefixes, listed);
    stored.replaceAll((prefix, offset) -> offset.orWith(recorded.get(prefix)));
    stored.forEach((prefix, offset) -> {
      Coverage coverage = offset.coverage();
      if (coverage == null || coverage.isOfTopic(config.topic())) {
        checkForm(config, prefix, coverage, recordedEffects);
        prefixes.forEach(each -> checkOverlap(prefix, offset, each, stored.get(each)));
      }
    });
    Set<ByteString> used = new HashSet<>(prefixes);
    used.addAll(stored.keySet());
    used.remove(ByteString.EMPTY);
    List<Start> starts =
        prefixes.stream()
            .map(each -> start(config, each, stored.get(each), recorded.get(each)))
            .toList();
    Map<ByteString, String> settings = new HashMap<>(recorded);
    settings.keySet().retainAll(stored.keySet());
    starts.forEach(each -> settings.put(each.prefix(), each.settings()));
    Transformations transformations = new Transformations(config.worker());
    Map<String, String> effects = new TreeMap<>(recordedEffects);
    effects.put(transformations.checksum(), transformations.effect());
    effects
        .keySet()
        .retainAll(
            settings.values().stream()
                .map(text -> Coverage.parse(text).transformations())
                .filter(checksum -> !checksum.isEmpty())
                .toList());
    boolean isListed =
        listed.containsAll(used) && settings.equals(recorded) && effects.equals(recordedEffects);
    return new StartPlan(starts, isListed, used, settings, effects);
  }

  /** Reads the offsets of the listed prefixes, the configured ones, and all wider ones. */
  private static Map<ByteString, CaptureOffset> read(
      OffsetStorageReader storage, List<ByteString> prefixes, Set<ByteString> listed) {
    Map<Map<String, String>, ByteString> partitions = new HashMap<>();
    listed.forEach(each -> partitions.put(CaptureOffset.partition(each), each));
    for (ByteString prefix : prefixes) {
      for (int length = 0; length <= prefix.size(); length++) {
        ByteString wider = prefix.substring(0, length);
        if (wider.isValidUtf8()) {
          partitions.put(CaptureOffset.partition(wider), wider);
        }
      }
    }
    Map<ByteString, CaptureOffset> stored = new HashMap<>();
    storage
        .offsets(partitions.keySet())
        .forEach((partition, offset) -> {
          if (offset != null) {
            stored.put(partitions.get(partition), CaptureOffset.parse(offset));
          }
        });
    return stored;
  }

  /** Refuses a change that is known to give records another form, and warns of the others. */
  private static void checkForm(
      CaptureConfig config, ByteString prefix, Coverage stored, Map<String, String> effects) {
    if (stored == null) {
      return;
    }
    Coverage next = Coverage.of(config, prefix, false);
    List<String> changes = new ArrayList<>();
    for (Map.Entry<String, String> change : stored.changedForm(next).entrySet()) {
      String name = change.getKey();
      boolean accepted =
          name.equals(Transformations.SETTING)
              ? new Transformations(config.worker()).actLike(stored.transformations(), effects)
              : stored.isOfDefaultConverter(name) || next.isOfDefaultConverter(name);
      if (accepted) {
        LOG.warn(
            "{}. If that changes keys, values or partitions, the topic mixes records of two forms. In that case, {}.",
            change.getValue(),
            START_OVER);
      } else {
        changes.add(change.getValue());
      }
    }
    if (!changes.isEmpty()) {
      throw refusal(
          String.join(", and ", changes),
          "The topic would mix records of two forms",
          "If your consumers can handle that, remove the field settings from the offsets instead.");
    }
  }

  /**
   * Refuses a configured prefix if some of its keys were last captured to the same topic under
   * another one. An offset without coverage may belong to another topic, so it only causes a
   * warning.
   */
  private static void checkOverlap(
      ByteString other, CaptureOffset ofOther, ByteString prefix, CaptureOffset own) {
    if (other.equals(prefix) || !(other.startsWith(prefix) || prefix.startsWith(other))) {
      return;
    }
    String change =
        "%s has changed from %s to %s"
            .formatted(
                EtcdConfig.INCLUDE, CaptureConfig.describe(other), CaptureConfig.describe(prefix));
    if (ofOther.settings() != null) {
      throw refusal(
          change,
          "The keys that both have in common would miss deletions or repeat changes",
          "To keep the topic, add prefixes that do not overlap, or leave keys out with "
              + EtcdConfig.EXCLUDE
              + ".");
    }
    if (own == null) {
      LOG.warn(
          "{}, which starts without an offset. Unless the topic is new, keys that were deleted"
              + " after revision {} may stay in it. To get an exact copy, {}.",
          change,
          ofOther.position().completed(),
          START_OVER);
    }
  }

  private static Start start(
      CaptureConfig config, ByteString prefix, CaptureOffset offset, String recorded) {
    Coverage stored = offset == null ? null : offset.coverage();
    boolean lacksKeys =
        stored != null && (warnOfMissingKeys(config, prefix, stored) || stored.snapshotSkipped());
    boolean skipped = config.mode() == SnapshotMode.NO_DATA && (stored == null || lacksKeys);
    String settings = Coverage.of(config, prefix, skipped).text();
    if (offset == null) {
      return new Start(prefix, null, false, settings, false);
    }
    Position position = offset.position();
    if (lacksKeys && !skipped) {
      position = position.withNewSnapshot();
    }
    return new Start(prefix, position, offset.tombstoneDue(), settings, settings.equals(recorded));
  }

  /** Returns whether the settings now cover keys whose changes did not go to the topic. */
  private static boolean warnOfMissingKeys(
      CaptureConfig config, ByteString prefix, Coverage stored) {
    Exclusions lifted = stored.excluded().notIn(config.excluded());
    boolean sameTopic = stored.isOfTopic(config.topic());
    if (sameTopic && lifted.prefixes().isEmpty() && lifted.keys().isEmpty()) {
      return false;
    }
    LOG.warn(
        "{}, so topic {} lacks earlier changes of {}. {}. Keys that were deleted meanwhile may stay"
            + " in it. To get an exact copy, {}.",
        sameTopic ? "An exclusion was removed" : "The setting topic has changed",
        config.topic(),
        CaptureConfig.describe(prefix),
        config.mode() == SnapshotMode.NO_DATA
            ? "With snapshot.mode=no_data, the existing keys are not added"
            : "A snapshot adds the existing keys",
        START_OVER);
    return true;
  }

  private static ConnectException refusal(String change, String harm, String alternative) {
    return new ConnectException(
        "The capture cannot resume, because %s. %s. Undo the change, or %s. %s"
            .formatted(change, harm, START_OVER, alternative));
  }
}
