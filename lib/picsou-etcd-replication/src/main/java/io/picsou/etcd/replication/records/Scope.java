package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys that a pair replicates. Immutable.
 *
 * @param include the prefixes of the replicated keys. An empty list includes all keys
 * @param exclude the prefixes of included keys that are nevertheless not replicated
 */
public record Scope(List<ByteString> include, List<ByteString> exclude) {
  /** The whole key space. */
  public static final Scope ALL = new Scope(List.of(), List.of());

  public Scope {
    include = include.contains(ByteString.EMPTY) ? List.of() : List.copyOf(include);
    exclude = List.copyOf(exclude);
  }

  /** Returns the scope of all keys with the given prefix. */
  public static Scope ofPrefix(ByteString prefix) {
    return new Scope(List.of(prefix), List.of());
  }

  /** Returns a scope from prefixes as users write them in settings. */
  public static Scope of(List<String> include, List<String> exclude) {
    return new Scope(
        include.stream().map(ByteString::copyFromUtf8).toList(),
        exclude.stream().map(ByteString::copyFromUtf8).toList());
  }

  /** Returns the included prefix if there is exactly one, and otherwise the empty prefix. */
  public ByteString prefix() {
    return include.size() == 1 ? include.get(0) : ByteString.EMPTY;
  }

  /** Returns the keys as intervals. */
  public KeyIntervals keys() {
    return (include.isEmpty() ? KeyIntervals.ALL : KeyIntervals.ofPrefixes(include))
        .without(exclude);
  }

  /** Returns whether both scopes select the same keys, however their prefixes are written. */
  public boolean isSameAs(Scope other) {
    return contains(other) && other.contains(this);
  }

  /** Returns whether every key of the other scope is in this one. */
  public boolean contains(Scope other) {
    return equals(other) || commonKeys(other).equals(other.keys());
  }

  /** Returns whether any key is in both scopes. */
  public boolean overlaps(Scope other) {
    return equals(other) || !commonKeys(other).intervals().isEmpty();
  }

  /**
   * Returns the keys that are not in the other scope, which must not contain this one. Prefixes
   * cannot express every such set: the other's exclusions are left out unless only they remain.
   */
  public Scope without(Scope other) {
    List<ByteString> taken = other.include.isEmpty() ? List.of(ByteString.EMPTY) : other.include;
    Scope outside = new Scope(include, Stream.concat(exclude.stream(), taken.stream()).toList());
    if (!outside.keys().intervals().isEmpty()) {
      return outside;
    }
    Stream<ByteString> whole =
        include.stream().filter(each -> other.exclude.stream().anyMatch(each::startsWith));
    Stream<ByteString> holes = other.exclude.stream().filter(keys()::contains);
    return new Scope(Stream.concat(whole, holes).distinct().toList(), exclude);
  }

  private KeyIntervals commonKeys(Scope other) {
    KeyIntervals own = keys();
    return new KeyIntervals(
        other.keys().intervals().stream()
            .flatMap(each -> own.within(each).intervals().stream())
            .toList());
  }

  @Override
  public String toString() {
    String included = include.isEmpty() ? "all keys" : "the keys under " + text(include);
    return exclude.isEmpty() ? included : included + " except " + text(exclude);
  }

  private static String text(List<ByteString> prefixes) {
    return prefixes.stream().map(KeyText::of).collect(Collectors.joining(", "));
  }
}
