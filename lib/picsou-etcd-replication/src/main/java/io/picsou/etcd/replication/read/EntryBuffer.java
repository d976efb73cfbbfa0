package io.picsou.etcd.replication.read;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The entries that are ready to be returned by the reader. Not thread-safe. */
public final class EntryBuffer {
  private final Deque<Item> items = new ArrayDeque<>();
  private long bytes;

  /**
   * One entry.
   *
   * @param offset the offset from which a later reader resumes after it
   * @param revision the revision from which it was made
   */
  public record Item(Entry entry, EtcdOffset offset, long revision) {
    private long bytes() {
      return EntryCodec.encodedBytes(entry);
    }

    private boolean follows(Item previous) {
      return entry.sequence() == previous.entry.sequence() + 1;
    }
  }

  public boolean isEmpty() {
    return items.isEmpty();
  }

  public long bytes() {
    return bytes;
  }

  public void add(Item item) {
    items.add(item);
    bytes += item.bytes();
  }

  /**
   * Removes and returns the next consecutive entries that fit into {@code maxBytes}. The first one
   * is returned even if it is larger.
   */
  public List<Item> take(int maxBytes) {
    List<Item> taken = new ArrayList<>();
    long size = 0;
    while (!items.isEmpty()) {
      Item next = items.getFirst();
      boolean fits = size + next.bytes() <= maxBytes;
      if (!taken.isEmpty() && !(fits && next.follows(taken.get(taken.size() - 1)))) {
        break;
      }
      size += next.bytes();
      taken.add(items.removeFirst());
    }
    bytes -= size;
    return taken;
  }
}
