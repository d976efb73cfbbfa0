package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Goes through the keys of two ranges together, in order. Not thread-safe. */
public final class SideBySide {
  private static final int MOST_KEYS = 5_000;

  private final Side source;
  private final Side target;
  private ByteString rest;
  private Page.Item atSource;
  private Page.Item atTarget;
  private long count;

  /** One of the ranges. */
  private static final class Side {
    private final Page.Reader reader;
    private Iterator<Page.Item> items = List.<Page.Item>of().iterator();
    private boolean lastPage;
    private Page.Item next;

    private Side(Page.Reader reader) {
      this.reader = reader;
    }

    /** The next item, which stays the next one; null at the end. */
    private Page.Item peek() throws InterruptedException {
      while (next == null && (items.hasNext() || !lastPage)) {
        if (items.hasNext()) {
          next = items.next();
        } else {
          Page page = reader.next();
          items = page.items().iterator();
          lastPage = page.last();
        }
      }
      return next;
    }

    private Page.Item take(ByteString rest) {
      if (next == null || !next.rest().equals(rest)) {
        return null;
      }
      Page.Item taken = next;
      next = null;
      return taken;
    }
  }

  public SideBySide(Page.Reader source, Page.Reader target) {
    this.source = new Side(source);
    this.target = new Side(target);
  }

  /** Goes to the next key that is on one side at least; false at the end. */
  public boolean advance() throws InterruptedException {
    Page.Item a = source.peek();
    Page.Item b = target.peek();
    if (a == null && b == null) {
      return false;
    }
    boolean sourceFirst =
        b == null || (a != null && KeyInterval.ORDER.compare(a.rest(), b.rest()) <= 0);
    rest = sourceFirst ? a.rest() : b.rest();
    atSource = source.take(rest);
    count += atSource == null ? 0 : 1;
    atTarget = target.take(rest);
    return true;
  }

  /**
   * Goes on until enough differs. After many keys it ends as well, so that others get their turn.
   *
   * @param enough asked before each key
   * @param difference called at each key that is to be made equal
   * @return the key behind the last one that was compared; null if there are no more
   */
  public ByteString compare(BooleanSupplier enough, Runnable difference)
      throws InterruptedException {
    return compare(enough, difference, () -> {});
  }

  /**
   * As the other {@code compare}.
   *
   * @param equal called at each key that is equal already
   */
  public ByteString compare(BooleanSupplier enough, Runnable difference, Runnable equal)
      throws InterruptedException {
    for (int i = 0; i < MOST_KEYS && !enough.getAsBoolean(); i++) {
      if (!advance()) {
        return null;
      }
      // Nobody renews the leases that a backup has brought along.
      if (!same() || (atTarget != null && atTarget.leased())) {
        difference.run();
      } else {
        equal.run();
      }
    }
    return KeyInterval.after(rest);
  }

  /** How many keys the source had since this was asked last. */
  public long takeCount() {
    long taken = count;
    count = 0;
    return taken;
  }

  /** Whether the target has more keys. */
  public boolean targetHasMore() throws InterruptedException {
    return target.peek() != null;
  }

  /** The rest of the key. */
  public ByteString rest() {
    return rest;
  }

  /** The key at the source; null if it is not there. */
  public Page.Item sourceItem() {
    return atSource;
  }

  /** The key at the target; null if it is not there. */
  public Page.Item targetItem() {
    return atTarget;
  }

  /** The value at the source; null if the key is not there. */
  public ByteString sourceValue() {
    return atSource == null ? null : atSource.value();
  }

  /** The value at the target; null if the key is not there. */
  public ByteString targetValue() {
    return atTarget == null ? null : atTarget.value();
  }

  /** When the target's key was written last; to be asked only if it is there. */
  public long targetRevision() {
    return atTarget.revision();
  }

  /** Whether both sides have the key with the same value. */
  public boolean same() {
    return atSource != null && atTarget != null && atSource.value().equals(atTarget.value());
  }
}
