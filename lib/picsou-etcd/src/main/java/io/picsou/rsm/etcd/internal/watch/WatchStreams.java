package io.picsou.rsm.etcd.internal.watch;

import io.picsou.rsm.etcd.internal.client.EtcdMember;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The watches that read a member's log on. While the reader keeps up there is one. While it is far
 * behind there are several side by side, because etcd serves each one only a thousand old revisions
 * about five times a second. One thread uses them; {@link #close} may come from any thread.
 */
final class WatchStreams implements AutoCloseable {
  private final EtcdMember member;
  private final int most;
  private final Deque<WatchStream> streams = new ConcurrentLinkedDeque<>();

  WatchStreams(EtcdMember member, int most) {
    this.member = member;
    this.most = most;
  }

  boolean isEmpty() {
    return streams.isEmpty();
  }

  /** The watch that has the revision at the cursor, opened if there is none; ends those before. */
  WatchStream at(long cursor) {
    WatchStream head = null;
    for (WatchStream each : streams) {
      head = each.covers(cursor) ? each : head;
    }
    while (!streams.isEmpty() && streams.getFirst() != head) {
      streams.removeFirst().close();
    }
    return head == null ? open(cursor) : head;
  }

  /** Opens further watches behind the last one, as far as the member's revisions go. */
  void readAhead(long memberRevision) {
    while (streams.size() < most && streams.getLast().end() <= memberRevision) {
      open(streams.getLast().end());
    }
  }

  private WatchStream open(long from) {
    WatchStream opened = new WatchStream(member, from);
    streams.add(opened);
    return opened;
  }

  /** Ends all watches, so that the next one is opened anew. */
  void clear() {
    close();
    streams.clear();
  }

  @Override
  public void close() {
    // Each by itself: a watch whose connection is gone still holds what nobody has polled.
    streams.forEach(WatchStream::close);
  }
}
