package io.picsou.rsm.etcd.internal.promotion;

import static java.util.Comparator.comparingLong;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Plans how leased keys get create revisions in the source's order. etcd's locks and elections go
 * to the key with the lowest create revision, but keys that were copied in one transaction share
 * theirs. Only deleting a key and creating it again changes it.
 *
 * <p>Each position in an order takes a transaction. So the order is kept among the keys of one
 * directory, and the directories share transactions. A few keys count as one directory.
 *
 * @param recreated the keys that have to be created again, which is all keys of a directory that is
 *     out of order
 * @param rounds all keys; those of one round may share a revision
 */
record CreationOrder(List<LeasedKey> recreated, List<List<LeasedKey>> rounds) {
  /** So many of a directory's oldest keys get distinct revisions. Later ones may share one. */
  static final int EXACT_POSITIONS = 1_000;

  /** Up to so many keys are ordered across directories. */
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

  private void add(List<LeasedKey> directory) {
    boolean inOrder = !directory.get(0).isDeleted();
    int position = 0;
    for (int i = 0; i < directory.size(); i++) {
      LeasedKey key = directory.get(i);
      if (i > 0) {
        LeasedKey before = directory.get(i - 1);
        boolean later = key.lease().created() > before.lease().created();
        inOrder &= later ? key.created() > before.created() : key.created() == before.created();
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
