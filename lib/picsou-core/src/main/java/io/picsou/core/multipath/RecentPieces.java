package io.picsou.core.multipath;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/**
 * The old entries that this sender has just sent for any receiver. Receivers forward them to all
 * peers that lack them, so a second catch-up need not send them too. Not thread-safe.
 */
final class RecentPieces {

  /** How long a catch-up waits for a piece that another one has sent. */
  static final long EXPIRY_NANOS = 2_000_000_000L;

  private record Piece(long first, long last, long sentAtNanos) {}

  private final ArrayDeque<Piece> byAge = new ArrayDeque<>();
  private final TreeMap<Long, Piece> byFirst = new TreeMap<>();

  void add(long first, long last, long nowNanos) {
    expire(nowNanos);
    Piece piece = new Piece(first, last, nowNanos);
    byAge.add(piece);
    byFirst.put(first, piece);
  }

  /** Returns the end of the piece that contains an entry, or less than the entry if none does. */
  long endOf(long sequence, long nowNanos) {
    expire(nowNanos);
    Map.Entry<Long, Piece> piece = byFirst.floorEntry(sequence);
    return piece == null ? 0 : piece.getValue().last();
  }

  private void expire(long nowNanos) {
    while (!byAge.isEmpty() && nowNanos - byAge.peek().sentAtNanos() >= EXPIRY_NANOS) {
      Piece piece = byAge.poll();
      byFirst.remove(piece.first(), piece);
    }
  }
}
