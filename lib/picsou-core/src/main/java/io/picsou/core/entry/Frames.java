package io.picsou.core.entry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Cuts and joins frames. Stateless and thread-safe. */
public final class Frames {
  private Frames() {}

  /**
   * Cuts a frame into parts of at most {@code maxBytes}. A larger entry becomes a part of its own,
   * and every {@link Entry#isStart snapshot start} begins a new part. The parts share the bytes.
   */
  public static List<Frame> parts(Frame run, int maxBytes) {
    List<Frame> parts = new ArrayList<>();
    int start = 0;
    long from = run.first();
    long sequence = from;
    for (int at = 0; at < run.sizeBytes(); sequence++) {
      int size = run.sizeAt(at);
      if (at > start && (at + size - start > maxBytes || run.isStartAt(at))) {
        parts.add(run.part(from, sequence - 1, start, at));
        start = at;
        from = sequence;
      }
      at += size;
    }
    parts.add(run.part(from, run.last(), start, run.sizeBytes()));
    return parts;
  }

  /**
   * Joins a non-empty list of consecutive frames. Their bytes are shared if they are already
   * adjacent in one array, and copied otherwise.
   *
   * @throws IllegalArgumentException if there is a gap
   */
  public static Frame join(List<Frame> frames) {
    Frame first = frames.get(0);
    if (frames.size() == 1) {
      return first;
    }
    boolean adjoin = true;
    long size = first.sizeBytes();
    for (int i = 1; i < frames.size(); i++) {
      Frame before = frames.get(i - 1);
      Frame next = frames.get(i);
      if (next.first() != before.last() + 1) {
        throw new IllegalArgumentException(
            next + " where entry " + (before.last() + 1) + " belongs");
      }
      adjoin &= before.adjoins(next);
      size += next.sizeBytes();
    }
    int bytes = Math.toIntExact(size);
    ByteBuffer joined;
    if (adjoin) {
      ByteBuffer start = first.sharedBytes();
      joined = ByteBuffer.wrap(start.array(), start.arrayOffset(), bytes);
    } else {
      joined = ByteBuffer.allocate(bytes);
      frames.forEach(each -> joined.put(each.bytes()));
      joined.flip();
    }
    return Frame.trusted(
        first.first(), (int) (frames.get(frames.size() - 1).last() - first.first() + 1), joined);
  }
}
