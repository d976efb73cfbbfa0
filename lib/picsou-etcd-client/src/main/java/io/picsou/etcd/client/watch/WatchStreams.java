package io.picsou.etcd.client.watch;

import io.picsou.etcd.client.connection.EtcdMember;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The watch streams of one member, ordered by revision. There is one stream while the reader keeps
 * up. While it is far behind, several run in parallel, because etcd serves each one only a thousand
 * old revisions about five times per second. One thread uses it, but any thread may call {@link
 * #close}.
 */
final class WatchStreams implements AutoCloseable {
  private final EtcdMember member;
  private final int maxStreams;
  private final Deque<WatchStream> streams = new ConcurrentLinkedDeque<>();

  WatchStreams(EtcdMember member, int maxStreams) {
    this.member = member;
    this.maxStreams = maxStreams;
  }

  boolean isEmpty() {
    return streams.isEmpty();
  }

  /**
   * Returns the stream that covers a revision, and opens one if necessary. Earlier streams are
   * closed.
   */
  WatchStream at(long revision) {
    WatchStream head = null;
    for (WatchStream each : streams) {
      if (each.covers(revision)) {
        head = each;
      }
    }
    while (!streams.isEmpty() && streams.getFirst() != head) {
      streams.removeFirst().close();
    }
    return head == null ? open(revision) : head;
  }

  /**
   * Opens more streams after the last one, up to the member's revision. A proxy gets only one,
   * because it merges the watches of a key range, and the later ones then miss their revisions.
   */
  void readAhead(long memberRevision) {
    while (streams.size() < maxStreams
        && streams.getLast().end() <= memberRevision
        && member.kind() == EtcdMember.Kind.MEMBER) {
      open(streams.getLast().end());
    }
  }

  private WatchStream open(long from) {
    WatchStream opened = new WatchStream(member, from);
    streams.add(opened);
    return opened;
  }

  /** Closes and removes all streams, so that the next call opens a new one. */
  void clear() {
    close();
    streams.clear();
  }

  @Override
  public void close() {
    // Close each stream, because even one with a dead connection still holds unpolled responses.
    streams.forEach(WatchStream::close);
  }
}
