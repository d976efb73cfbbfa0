package io.picsou.rsm.etcd.internal.promotion;

import static java.util.Comparator.comparingLong;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Plans the order in which leased keys are created, so that their create revisions are ordered as
 * at the source. etcd's locks and elections go to the key with the lowest create revision, but keys
 * that were copied in one transaction all have the same one. The only way to change a create
 * revision is to delete the key and create it again.
 *
 * <p>Each distinct create revision needs its own transaction. To save transactions, the order is
 * preserved only within a {@link LeasedKey#directory}, and round N contains the Nth oldest keys of
 * every directory.
 *
 * @param recreated the keys that must be deleted and created again. If any key of a directory is
 *     out of order, these include all of its keys
 * @param rounds all keys, grouped in the order in which they are written. The keys of one round may
 *     share a revision
 */
record CreationOrder(List<LeasedKey> recreated, List<List<LeasedKey>> rounds) {
  /** This many of a directory's oldest keys get distinct revisions. Later keys may share one. */
  static final int EXACT_POSITIONS = 1_000;

  /** If there are at most this many keys, their order is also preserved across directories. */
  static final int FEW_KEYS = 200;

  static CreationOrder of(List<LeasedKey> keys) {
    Map<ByteString, List<LeasedKey>> directories = new LinkedHashMap<>();
    for (LeasedKey key :
        keys.stream().sorted(comparingLong(each -> each.lease().created())).toList()) {
      ByteString name = keys.size() <= FEW_KEYS ? ByteString.EMPTY : key.directory();
      directories.computeIfAbsent(name, unused -> new ArrayList<>()).add(key);
    }
    CreationOrder order = new CreationOrder(new ArrayList<>(), new ArrayList<>());
    directories.values().forEach(order::add);
    return order;
  }

  /** Keeps the standby's order, and creates only what an interrupted promotion has deleted. */
  static CreationOrder unchanged(List<LeasedKey> keys) {
    return new CreationOrder(keys.stream().filter(LeasedKey::isDeleted).toList(), List.of(keys));
  }

  /** Returns the recreated keys that still have to be deleted. */
  List<LeasedKey> toDelete() {
    return recreated.stream().filter(key -> !key.isDeleted()).toList();
  }

  /**
   * Assigns the keys of one directory, sorted by their create revision at the source, to rounds.
   */
  private void add(List<LeasedKey> directory) {
    boolean inOrder = !directory.get(0).isDeleted();
    int position = 0;
    for (int i = 0; i < directory.size(); i++) {
      LeasedKey key = directory.get(i);
      if (i > 0) {
        LeasedKey before = directory.get(i - 1);
        boolean later = key.lease().created() > before.lease().created();
        inOrder &=
            later
                ? key.createRevision() > before.createRevision()
                : key.createRevision() == before.createRevision();
        position = later ? Math.min(position + 1, EXACT_POSITIONS) : position;
      }
      if (position == rounds.size()) {
        rounds.add(new ArrayList<>());
      }
      rounds.get(position).add(key);
    }
    if (!inOrder) {
      recreated.addAll(directory);
    }
  }
}
