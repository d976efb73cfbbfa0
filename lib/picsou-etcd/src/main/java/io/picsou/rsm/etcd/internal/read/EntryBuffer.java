package io.picsou.rsm.etcd.internal.read;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.rsm.etcd.EtcdPlace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Entries that were read and wait to be taken. Not thread-safe. */
public final class EntryBuffer {
  private final Deque<Item> items = new ArrayDeque<>();
  private long bytes;

  /**
   * One entry.
   *
   * @param place where a later reader goes on behind it
   * @param revision that it stands for
   */
  public record Item(Entry entry, EtcdPlace place, long revision) {
    private long bytes() {
      return EntryCodec.encodedBytes(entry);
    }

    private boolean follows(Item before) {
      return entry.sequence() == before.entry.sequence() + 1;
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

  /** The next entries, up to a gap; one at least if there is any. */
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
