package io.picsou.rsm.etcd.rounds;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.etcd.EtcdPlace;
import java.util.ArrayList;
import java.util.List;

/** A replica's copy of the log, and how far its source has read. Thread-safe. */
final class Topic {
  private final List<Frame> frames = new ArrayList<>();
  private EtcdPlace place = EtcdPlace.START;

  synchronized EtcdPlace place() {
    return place;
  }

  /** Adds what was read. A snapshot that starts in it begins a frame. */
  synchronized void add(Frame run, EtcdPlace next) {
    Frame left = run;
    for (Entry each : run.entries()) {
      if (each.isStart() && each.sequence() > left.first()) {
        frames.add(left.slice(left.first(), each.sequence() - 1));
        left = left.slice(each.sequence(), left.last());
      }
    }
    frames.add(left);
    place = next;
  }

  /** A frame; null if there is none yet. */
  synchronized Frame get(int index) {
    return index < frames.size() ? frames.get(index) : null;
  }

  /** The first frame from which a target that lacks an entry can go on; -1 if there is none. */
  synchronized int find(long lacking) {
    for (int i = 0; i < frames.size(); i++) {
      Frame each = frames.get(i);
      if (each.first() <= lacking && lacking <= each.last()) {
        return i;
      }
    }
    for (int i = 0; i < frames.size(); i++) {
      if (frames.get(i).isStart() && frames.get(i).first() > lacking) {
        return i;
      }
    }
    return -1;
  }
}
