package io.picsou.rsm.etcd.internal.conflict;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keys of the target that belong to others. A log keeps them beside its mark, because etcd forgets
 * who has written a key. Of very many keys only common beginnings are kept, so that the text stays
 * short: then some keys count as others' that are not, and none is forgotten. As text:
 *
 * <pre>
 *   v1 =/local/x =/local/y ^/apps/
 * </pre>
 *
 * An equals sign stands before a key, a circumflex before a beginning. Not thread-safe.
 */
public final class ForeignKeySet {
  private static final String VERSION = "v1";
  private static final char KEY = '=';
  private static final char BEGINNING = '^';

  /** How many keys are kept one by one, and how long their text may be. */
  private static final int MOST = 1_000;

  private static final int MOST_BYTES = 64 << 10;

  /** How many beginnings take their place, and how long each may be. */
  private static final int BEGINNINGS = 100;

  private static final int LONGEST_BEGINNING = 200;

  private final TreeSet<ByteString> keys = new TreeSet<>(KeyInterval.ORDER);
  private final TreeSet<ByteString> beginnings = new TreeSet<>(KeyInterval.ORDER);
  private long bytes;

  /** Reads what {@link #toString} gave; refuses any other text. */
  public static ForeignKeySet parse(String text) {
    List<String> words = Arrays.asList(text.split(" ", -1));
    if (!words.get(0).equals(VERSION)) {
      throw new IllegalArgumentException(
          "'" + words.get(0) + "' is not a version 1 list of foreign keys");
    }
    ForeignKeySet others = new ForeignKeySet();
    for (String word : words.subList(1, words.size())) {
      char kind = word.isEmpty() ? ' ' : word.charAt(0);
      if (kind != KEY && kind != BEGINNING) {
        throw new IllegalArgumentException("'" + word + "' is not a valid foreign key");
      }
      (kind == KEY ? others.keys : others.beginnings).add(KeyText.parse(word.substring(1)));
    }
    others.bytes = others.keys.stream().mapToLong(ByteString::size).sum();
    return others;
  }

  boolean isEmpty() {
    return keys.isEmpty() && beginnings.isEmpty();
  }

  /** Whether a key belongs to others, or may. */
  public boolean contains(ByteString key) {
    return keys.contains(key) || beginnings.stream().anyMatch(key::startsWith);
  }

  /** Whether others have written this very key. */
  boolean containsSurely(ByteString key) {
    return keys.contains(key);
  }

  /** Whether the text is another one now. */
  boolean add(ByteString key) {
    if (contains(key)) {
      return false;
    }
    keys.add(key);
    bytes += key.size();
    if (keys.size() > MOST || bytes > MOST_BYTES) {
      shorten();
    }
    return true;
  }

  /** The key is gone, or belongs to the log now. Whether the text is another one. */
  boolean remove(ByteString key) {
    if (!keys.remove(key)) {
      return false;
    }
    bytes -= key.size();
    return true;
  }

  /** Removes all keys and beginnings that hold. Whether the text is another one. */
  boolean removeAll(Predicate<ByteString> gone) {
    int before = keys.size() + beginnings.size();
    keys.removeIf(gone);
    beginnings.removeIf(gone);
    bytes = keys.stream().mapToLong(ByteString::size).sum();
    return keys.size() + beginnings.size() < before;
  }

  /** Keeps beginnings in place of keys: the longest of which there are few enough. */
  private void shorten() {
    keys.addAll(beginnings);
    List<ByteString> all = List.copyOf(keys);
    List<Integer> common = new ArrayList<>(List.of(LONGEST_BEGINNING));
    for (int i = 1; i < all.size(); i++) {
      common.add(KeyInterval.common(all.get(i - 1), all.get(i)));
    }
    common.sort(null);
    int length = Math.min(LONGEST_BEGINNING, common.get(Math.min(common.size(), BEGINNINGS) - 1));
    keys.clear();
    beginnings.clear();
    bytes = 0;
    all.forEach(key -> beginnings.add(key.substring(0, Math.min(length, key.size()))));
  }

  @Override
  public String toString() {
    return Stream.concat(
            Stream.of(VERSION),
            Stream.concat(
                beginnings.stream().map(each -> BEGINNING + KeyText.of(each)),
                keys.stream().map(each -> KEY + KeyText.of(each))))
        .collect(Collectors.joining(" "));
  }
}
