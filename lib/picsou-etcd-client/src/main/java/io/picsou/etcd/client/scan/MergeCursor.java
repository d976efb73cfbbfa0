package io.picsou.etcd.client.scan;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A cursor over the keys of a source and a target, merged in key order, for comparing the two. Not
 * thread-safe.
 */
public final class MergeCursor {
  private static final int MAX_KEYS_PER_CALL = 5_000;

  private final Side source;
  private final Side target;
  private ByteString suffix;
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

    /** Returns the next item without consuming it, or null at the end. */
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

    private Page.Item take(ByteString suffix) {
      if (next == null || !next.suffix().equals(suffix)) {
        return null;
      }
      Page.Item taken = next;
      next = null;
      return taken;
    }
  }

  public MergeCursor(Page.Reader source, Page.Reader target) {
    this.source = new Side(source);
    this.target = new Side(target);
  }

  /** Moves to the next key that exists on at least one side. Returns false at the end. */
  public boolean advance() throws InterruptedException {
    Page.Item nextSource = source.peek();
    Page.Item nextTarget = target.peek();
    if (nextSource == null && nextTarget == null) {
      return false;
    }
    boolean sourceFirst =
        nextTarget == null
            || (nextSource != null
                && KeyInterval.ORDER.compare(nextSource.suffix(), nextTarget.suffix()) <= 0);
    suffix = sourceFirst ? nextSource.suffix() : nextTarget.suffix();
    atSource = source.take(suffix);
    count += atSource == null ? 0 : 1;
    atTarget = target.take(suffix);
    return true;
  }

  /**
   * Compares keys until the caller's batch is full. It also returns after a fixed number of keys,
   * so that the caller can do other work.
   *
   * @param isFull is checked before each key
   * @param onDifferent is called at each key that must be written or deleted in the target
   * @param onEqual is called at each key that is already equal
   * @return the key at which the comparison continues, or null if there are no more keys
   */
  public ByteString compare(BooleanSupplier isFull, Runnable onDifferent, Runnable onEqual)
      throws InterruptedException {
    for (int i = 0; i < MAX_KEYS_PER_CALL && !isFull.getAsBoolean(); i++) {
      if (!advance()) {
        return null;
      }
      // A leased key in the target comes from a backup. Nobody renews its lease there, so the key
      // must be written again without it.
      if (!same() || (atTarget != null && atTarget.leased())) {
        onDifferent.run();
      } else {
        onEqual.run();
      }
    }
    return KeyInterval.after(suffix);
  }

  /** Returns the number of source keys since the last call. */
  public long takeCount() {
    long taken = count;
    count = 0;
    return taken;
  }

  /** Whether the target has more keys. */
  public boolean targetHasMore() throws InterruptedException {
    return target.peek() != null;
  }

  /** Returns the current key, without the prefix that the readers strip. */
  public ByteString suffix() {
    return suffix;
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

  /** Returns the mod revision of the current key in the target, where it must exist. */
  public long targetRevision() {
    return atTarget.revision();
  }

  /** Whether both sides have the key with the same value. */
  public boolean same() {
    return atSource != null && atTarget != null && atSource.value().equals(atTarget.value());
  }
}
