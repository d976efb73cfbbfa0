package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Consecutive keys of a range, in key order.
 *
 * @param last whether this is the last page of the range
 */
public record Page(List<Item> items, boolean last) {
  /**
   * One key.
   *
   * @param suffix the key without the prefix that the reader strips, if any
   * @param value empty if only keys were requested
   * @param revision the key's mod revision
   * @param lease the ID of its lease; 0 if it has none. If only keys were requested, etcd 3.7
   *     always reports 0.
   * @param created its create revision, or 0 if that is not known
   */
  public record Item(ByteString suffix, ByteString value, long revision, long lease, long created) {
    /** A key whose lease, if it has one, is unknown. */
    public Item(ByteString suffix, ByteString value, long revision, boolean leased) {
      this(suffix, value, revision, leased ? -1 : 0, 0);
    }

    /** Whether it has a lease. */
    public boolean leased() {
      return lease != 0;
    }

    /** A key without a lease. */
    public Item(ByteString suffix, ByteString value, long revision) {
      this(suffix, value, revision, false);
    }
  }

  /** Reads a range, one page after the other. */
  public interface Reader {
    /** Returns the next page. It must not be called after the last page. */
    Page next() throws InterruptedException;
  }
}
