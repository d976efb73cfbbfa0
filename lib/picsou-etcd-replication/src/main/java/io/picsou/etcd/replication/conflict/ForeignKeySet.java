package io.picsou.etcd.replication.conflict;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The set of foreign keys in a target. The sink has to store it, because etcd does not record who
 * wrote a key.
 *
 * <p>When the set grows too large, its keys are replaced by common prefixes, so that the stored
 * value stays small. It can then have false positives, but never false negatives. In the stored
 * form, {@code =} marks a key and {@code ^} marks a prefix:
 *
 * <pre>
 *   v1 =/local/x =/local/y ^/apps/
 * </pre>
 *
 * Not thread-safe.
 */
public final class ForeignKeySet {
  private static final char KEY = '=';
  private static final char PREFIX = '^';

  /** The limits for the number and total size of the keys that are stored individually. */
  private static final int MAX_KEYS = 1_000;

  private static final int MAX_BYTES = 64 << 10;

  /** The limits for the number and length of the prefixes that replace them. */
  private static final int MAX_PREFIXES = 100;

  private static final int MAX_PREFIX_BYTES = 200;

  private final TreeSet<ByteString> keys = new TreeSet<>(KeyInterval.ORDER);
  private final TreeSet<ByteString> prefixes = new TreeSet<>(KeyInterval.ORDER);
  private long bytes;

  /**
   * Parses the form that {@link #toString} returns.
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static ForeignKeySet parse(String text) {
    return FieldReader.parse(ByteString.copyFromUtf8(text), ForeignKeySet::read);
  }

  private static ForeignKeySet read(FieldReader fields) {
    ForeignKeySet set = new ForeignKeySet();
    while (fields.hasNext()) {
      String word = fields.next().text();
      char kind = word.isEmpty() ? ' ' : word.charAt(0);
      if (kind != KEY && kind != PREFIX) {
        throw new IllegalArgumentException("'" + word + "' is not a valid foreign key");
      }
      (kind == KEY ? set.keys : set.prefixes).add(KeyText.parse(word.substring(1)));
    }
    set.bytes = set.keys.stream().mapToLong(ByteString::size).sum();
    return set;
  }

  boolean isEmpty() {
    return keys.isEmpty() && prefixes.isEmpty();
  }

  /** Returns whether the key is foreign, or may be because it matches a prefix. */
  public boolean contains(ByteString key) {
    return keys.contains(key) || prefixes.stream().anyMatch(key::startsWith);
  }

  /** Returns whether the key is stored individually, and thus certainly foreign. */
  boolean containsExactly(ByteString key) {
    return keys.contains(key);
  }

  /** Adds the key. Returns true if the set changed and must be saved. */
  boolean add(ByteString key) {
    if (contains(key)) {
      return false;
    }
    keys.add(key);
    bytes += key.size();
    if (keys.size() > MAX_KEYS || bytes > MAX_BYTES) {
      collapseToPrefixes();
    }
    return true;
  }

  /** Removes a key that was deleted or now belongs to the log. Returns true if the set changed. */
  boolean remove(ByteString key) {
    if (!keys.remove(key)) {
      return false;
    }
    bytes -= key.size();
    return true;
  }

  /** Removes all keys and prefixes that match the filter. Returns true if the set changed. */
  boolean removeAll(Predicate<ByteString> filter) {
    int before = keys.size() + prefixes.size();
    keys.removeIf(filter);
    prefixes.removeIf(filter);
    bytes = keys.stream().mapToLong(ByteString::size).sum();
    return keys.size() + prefixes.size() < before;
  }

  /**
   * Truncates all keys to the greatest length that leaves at most {@link #MAX_PREFIXES} distinct
   * prefixes.
   */
  private void collapseToPrefixes() {
    keys.addAll(prefixes);
    List<ByteString> all = List.copyOf(keys);
    List<Integer> commonLengths = new ArrayList<>(List.of(MAX_PREFIX_BYTES));
    for (int i = 1; i < all.size(); i++) {
      commonLengths.add(KeyInterval.common(all.get(i - 1), all.get(i)));
    }
    commonLengths.sort(null);
    int length =
        Math.min(
            MAX_PREFIX_BYTES, commonLengths.get(Math.min(commonLengths.size(), MAX_PREFIXES) - 1));
    keys.clear();
    prefixes.clear();
    bytes = 0;
    all.forEach(key -> prefixes.add(key.substring(0, Math.min(length, key.size()))));
  }

  @Override
  public String toString() {
    FieldWriter fields = new FieldWriter();
    prefixes.forEach(each -> fields.word(PREFIX + KeyText.of(each)));
    keys.forEach(each -> fields.word(KEY + KeyText.of(each)));
    return fields.toString();
  }
}
