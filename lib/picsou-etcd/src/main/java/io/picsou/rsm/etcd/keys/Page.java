package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Some keys of a range, in order.
 *
 * @param last whether the range has no more
 */
public record Page(List<Item> items, boolean last) {
  /**
   * One key.
   *
   * @param rest of the key, behind the prefix of its range
   * @param value empty if only keys were asked for
   * @param revision in which the key was written last
   * @param lease the ID of its lease; 0 if it has none
   * @param created its create revision if it has a lease, otherwise 0
   */
  public record Item(ByteString rest, ByteString value, long revision, long lease, long created) {
    /** A key whose lease, if it has one, is unknown. */
    public Item(ByteString rest, ByteString value, long revision, boolean leased) {
      this(rest, value, revision, leased ? -1 : 0, 0);
    }

    /** Whether it has a lease. */
    public boolean leased() {
      return lease != 0;
    }

    /** A key without a lease. */
    public Item(ByteString rest, ByteString value, long revision) {
      this(rest, value, revision, false);
    }
  }

  /** Reads a range, one page after the other. */
  public interface Reader {
    /** The next page; not to be called after the last one. */
    Page next() throws InterruptedException;
  }
}
