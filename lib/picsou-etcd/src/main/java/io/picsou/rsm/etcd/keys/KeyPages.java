package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import java.util.function.Predicate;

/**
 * Reads keys of one cluster. What a reader learns about them helps the next one, also at another
 * revision. Only one may be in use at a time. Not thread-safe, but for {@link #keysLeft}.
 */
public final class KeyPages {
  private final RangePages.Asker asker;
  private final RangeMemory memory;
  private final RangeMemory memoryOfKeysOnly = new RangeMemory();

  /** Begins knowing nothing of the keys; the asker sends each request, and waits for the answer. */
  public KeyPages(RangePages.Asker asker) {
    this(asker, new RangeMemory());
  }

  /** As the other one, with a memory that sets how large pages become. */
  public KeyPages(RangePages.Asker asker, RangeMemory memory) {
    this.asker = asker;
    this.memory = memory;
  }

  /** Reads keys at a revision; 0 is the newest one for each page. */
  public Page.Reader at(long revision, KeyIntervals keys, boolean keysOnly) {
    return at(revision, keys, keysOnly, 0, key -> true);
  }

  /**
   * As the other {@code at}, for keys that begin alike.
   *
   * @param prefixBytes how long that beginning is, which is left out
   * @param carried leaves out keys by what follows
   */
  public Page.Reader at(
      long revision,
      KeyIntervals keys,
      boolean keysOnly,
      int prefixBytes,
      Predicate<ByteString> carried) {
    RangeMemory learned = keysOnly ? memoryOfKeysOnly : memory;
    return new IntervalPages(
        keys,
        each -> {
          RangeRequest range = each.request().setRevision(revision).setKeysOnly(keysOnly).build();
          return new RangePages(asker, prefixBytes, carried, range, learned);
        });
  }

  /** About how many keys are left behind the last page; negative if that is not known. */
  public long keysLeft() {
    return memory.keysLeft();
  }
}
