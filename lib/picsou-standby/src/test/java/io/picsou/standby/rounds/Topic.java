package io.picsou.standby.rounds;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.replication.read.EtcdOffset;
import java.util.ArrayList;
import java.util.List;

/** A replica's copy of the log, and how far its source has read. Thread-safe. */
final class Topic {
  private final List<Frame> frames = new ArrayList<>();
  private EtcdOffset offset = EtcdOffset.START;

  synchronized EtcdOffset offset() {
    return offset;
  }

  /** Appends entries. Each snapshot among them starts a new frame. */
  synchronized void add(Frame frame, EtcdOffset next) {
    Frame left = frame;
    for (Entry each : frame.entries()) {
      if (each.isStart() && each.sequence() > left.first()) {
        frames.add(left.slice(left.first(), each.sequence() - 1));
        left = left.slice(each.sequence(), left.last());
      }
    }
    frames.add(left);
    offset = next;
  }

  /** A frame; null if there is none yet. */
  synchronized Frame get(int index) {
    return index < frames.size() ? frames.get(index) : null;
  }

  /**
   * Returns the index of the frame from which a target that needs this sequence number can resume,
   * or -1.
   */
  synchronized int find(long nextSequence) {
    for (int i = 0; i < frames.size(); i++) {
      Frame each = frames.get(i);
      if (each.first() <= nextSequence && nextSequence <= each.last()) {
        return i;
      }
    }
    for (int i = 0; i < frames.size(); i++) {
      if (frames.get(i).isStart() && frames.get(i).first() > nextSequence) {
        return i;
      }
    }
    return -1;
  }
}
