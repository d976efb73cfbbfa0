package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import java.util.function.Predicate;

/**
 * Opens paged readers for the keys of one cluster. The readers share a {@link RangeMemory}, so each
 * one benefits from what earlier ones have learned, even at another revision. Only one reader may
 * be in use at a time. Not thread-safe, except for {@link #keysLeft}.
 */
public final class KeyPages {
  private final RangePages.Asker asker;
  private final RangeMemory memory;
  private final RangeMemory memoryOfKeysOnly = new RangeMemory();

  /** Uses the default page size. The asker sends each request and waits for its response. */
  public KeyPages(RangePages.Asker asker) {
    this(asker, new RangeMemory());
  }

  /** Uses the page size of the given memory. */
  public KeyPages(RangePages.Asker asker, RangeMemory memory) {
    this.asker = asker;
    this.memory = memory;
  }

  /**
   * Opens a reader at a revision. With revision 0, each page is read at the then current revision.
   */
  public Page.Reader at(long revision, KeyIntervals keys, boolean keysOnly) {
    return at(revision, keys, keysOnly, 0, key -> true);
  }

  /**
   * Opens a reader for keys with a common prefix, which it strips.
   *
   * @param prefixBytes the length of that prefix
   * @param filter selects keys by what follows the prefix
   */
  public Page.Reader at(
      long revision,
      KeyIntervals keys,
      boolean keysOnly,
      int prefixBytes,
      Predicate<ByteString> filter) {
    RangeMemory learned = keysOnly ? memoryOfKeysOnly : memory;
    return new IntervalPages(
        keys,
        each -> {
          RangeRequest range = each.request().setRevision(revision).setKeysOnly(keysOnly).build();
          return new RangePages(asker, prefixBytes, filter, range, learned);
        });
  }

  /**
   * Returns an estimate of the keys that remain after the last page, or a negative number if that
   * is unknown.
   */
  public long keysLeft() {
    return memory.keysLeft();
  }
}
