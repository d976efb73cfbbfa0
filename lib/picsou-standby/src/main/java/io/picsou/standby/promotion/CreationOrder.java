package io.picsou.standby.promotion;

import static java.util.Comparator.comparingLong;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Plans the order in which leased keys are created, so that their create revisions are ordered as
 * at the source. etcd's locks and elections go to the key with the lowest create revision, but keys
 * that were copied in one transaction all have the same one. The only way to change a create
 * revision is to delete the key and create it again.
 *
 * <p>Each distinct create revision needs its own transaction. To save transactions, the order is
 * preserved only within a {@link LeasedKey#directory}, and round N contains the Nth oldest keys of
 * every directory. Directories with a short lease have their own rounds after the others, so that
 * locks do not expire while the bulk of the keys is written.
 *
 * <p>Restoring the order takes up to 1,000 consecutive commits, and up to five writes for each key.
 * Without it, each key takes one write.
 *
 * @param recreated the keys that must be deleted and created again. If any key of a directory is
 *     out of order, these include all of its keys
 * @param rounds all keys, grouped in the order in which they are written
 */
record CreationOrder(List<LeasedKey> recreated, List<Round> rounds) {
  /** This many of a directory's oldest keys get distinct revisions. Later keys may share one. */
  static final int EXACT_POSITIONS = 1_000;

  /** If there are at most this many keys, their order is also preserved across directories. */
  static final int FEW_KEYS = 200;

  /** The directories are written in stages, which have these lowest TTLs in seconds. */
  private static final List<Long> STAGES = List.of(1_800L, 120L, Long.MIN_VALUE);

  /** How the keys of a round are written. */
  enum Write {
    /** They exist, and only get their leases. */
    ATTACH,
    /** They are created in any order. */
    CREATE,
    /** None is created before an earlier one of the round. */
    CREATE_IN_ORDER
  }

  /** Keys that may share a revision. */
  record Round(Write write, List<LeasedKey> keys) {}

  /**
   * Plans the order of the keys that are not attached yet.
   *
   * @param records the number of all lease records. A repeated promotion must form the same
   *     directories, or it could create a key again whose successor is attached already
   */
  static CreationOrder of(List<LeasedKey> keys, int records, ToLongFunction<LeasedKey> ttl) {
    Map<ByteString, List<LeasedKey>> directories = new LinkedHashMap<>();
    List<List<LeasedKey>> groups = new ArrayList<>();
    for (LeasedKey key : keys) {
      if (key.state() == LeasedKey.State.CREATED) {
        groups.add(List.of(key));
      } else {
        directories.computeIfAbsent(directory(key, records), unused -> new ArrayList<>(1)).add(key);
      }
    }
    directories.values().forEach(each -> each.sort(comparingLong(key -> key.lease().created())));
    groups.addAll(directories.values());
    return ofDirectories(groups, ttl);
  }

  private static ByteString directory(LeasedKey key, int records) {
    return records <= FEW_KEYS ? ByteString.EMPTY : key.directory();
  }

  /**
   * Returns the keys that an earlier attempt has put in order, but that follow a key which must now
   * be created again, because it has expired.
   *
   * @param all all keys that have a lease record
   */
  static List<LeasedKey> createdTooEarly(Collection<LeasedKey> all) {
    Map<ByteString, Long> oldestPending = new HashMap<>();
    all.stream()
        .filter(LeasedKey::isDeleted)
        .forEach(key -> oldestPending.put(directory(key, all.size()), Long.MAX_VALUE));
    if (oldestPending.isEmpty()) {
      return List.of();
    }
    for (LeasedKey key : all) {
      if (key.state() == LeasedKey.State.PENDING) {
        oldestPending.computeIfPresent(
            directory(key, all.size()),
            (unused, oldest) -> Math.min(oldest, key.lease().created()));
      }
    }
    return all.stream()
        .filter(key -> key.isValid() && key.state() != LeasedKey.State.PENDING)
        .filter(key ->
            key.lease().created()
                > oldestPending.getOrDefault(directory(key, all.size()), Long.MAX_VALUE))
        .toList();
  }

  /** Keeps the standby's order, and creates only what an interrupted promotion has deleted. */
  static CreationOrder unchanged(List<LeasedKey> keys, ToLongFunction<LeasedKey> ttl) {
    return ofDirectories(Lists.partition(keys, 1), ttl);
  }

  /** Takes the keys of each directory, sorted by their create revision at the source. */
  private static CreationOrder ofDirectories(
      Collection<List<LeasedKey>> directories, ToLongFunction<LeasedKey> ttl) {
    NavigableMap<Long, List<Round>> stages = new TreeMap<>();
    STAGES.forEach(each ->
        stages.put(each, new ArrayList<>(List.of(new Round(Write.ATTACH, new ArrayList<>())))));
    List<LeasedKey> recreated = new ArrayList<>();
    for (List<LeasedKey> directory : directories) {
      List<Round> stage =
          stages.floorEntry(directory.stream().mapToLong(ttl).min().orElseThrow()).getValue();
      if (isInOrder(directory)) {
        stage.get(0).keys().addAll(directory);
      } else {
        recreated.addAll(directory);
        assign(directory, stage.subList(1, stage.size()));
      }
    }
    return new CreationOrder(
        recreated,
        STAGES.stream()
            .flatMap(each -> stages.get(each).stream())
            .filter(round -> !round.keys().isEmpty())
            .toList());
  }

  /** Returns the recreated keys that still have to be deleted. */
  List<LeasedKey> toDelete() {
    return recreated.stream().filter(key -> !key.isDeleted()).toList();
  }

  private static boolean isInOrder(List<LeasedKey> directory) {
    for (int i = 1; i < directory.size(); i++) {
      long distance = directory.get(i).createRevision() - directory.get(i - 1).createRevision();
      if (isLater(directory, i) ? distance <= 0 : distance != 0) {
        return false;
      }
    }
    return !directory.get(0).isDeleted();
  }

  private static void assign(List<LeasedKey> directory, List<Round> rounds) {
    int position = 0;
    for (int i = 0; i < directory.size(); i++) {
      if (i > 0 && isLater(directory, i)) {
        position = Math.min(position + 1, EXACT_POSITIONS);
      }
      if (position == rounds.size()) {
        rounds.add(
            new Round(
                position < EXACT_POSITIONS ? Write.CREATE : Write.CREATE_IN_ORDER,
                new ArrayList<>()));
      }
      rounds.get(position).keys().add(directory.get(i));
    }
  }

  /** Returns whether the source has created a key later than the one before it. */
  private static boolean isLater(List<LeasedKey> directory, int i) {
    return directory.get(i).lease().created() > directory.get(i - 1).lease().created();
  }
}
