package io.picsou.core.protocol;

import io.picsou.core.entry.Frame;
import java.util.List;

/** The messages between senders and receivers, and between the receivers of one cluster. */
public sealed interface Message {
  /**
   * Sender to receiver: carries entries.
   *
   * @param resend whether this is a later attempt than the first
   * @param quacked the sender's QUACK, also called its watermark (docs/protocol.md, section 7). A
   *     one-shot sender has no QUACK, and gives the last entry that it sent before this frame.
   */
  record Data(Frame frame, boolean resend, long quacked) implements Message {}

  /**
   * Sender to receiver, or the leader of LL to its peers: requests an immediate acknowledgment, and
   * reports the sender's position.
   *
   * @param quacked the sender's QUACK
   * @param offered the highest sequence number in the sender's log so far
   * @param gone an entry that this receiver lacks and the sender can no longer supply, or 0
   * @param starts the snapshot starts after the receiver's first missing entry that the sender can
   *     supply, in order; must not be modified
   */
  // The array is shared, because copies would be expensive.
  @SuppressWarnings("ArrayRecordComponent")
  record Probe(long quacked, long offered, long gone, long[] starts) implements Message {
    private static final long[] NONE = {};

    /** Creates a probe that reports no unavailable entry. */
    public Probe(long quacked, long offered) {
      this(quacked, offered, 0, NONE);
    }
  }

  /**
   * Receiver to sender or peer: reports which entries the receiver has.
   *
   * @param needless how many entries arrived twice since the receiver started, because they were
   *     resent when they were only late (docs/protocol.md, section 6)
   * @param heard one bit per sender, in the format of {@link java.util.BitSet#toLongArray}, which
   *     is set if that sender has recently sent entries to this receiver. The array may be too
   *     short for all senders, or too long if the receiver is Byzantine. It must not be modified.
   */
  // The array is shared, because copies would be expensive.
  @SuppressWarnings("ArrayRecordComponent")
  record Acknowledge(Ack ack, long needless, long[] heard) implements Message {
    private static final long[] NOBODY = {};

    /** Creates an acknowledgment that reports nothing about senders. */
    public Acknowledge(Ack ack) {
      this(ack, 0, NOBODY);
    }
  }

  /**
   * Receiver to local peer: entries from the sending cluster, or the answer to a {@link Fetch}.
   *
   * @param ack a piggybacked acknowledgment from the forwarding receiver
   */
  record Forward(Frame frame, Ack ack) implements Message {}

  /**
   * Receiver to peer, or to a sender in some strategies: requests an inclusive range of entries.
   *
   * @param ack a piggybacked acknowledgment from the requesting receiver
   */
  record Fetch(long first, long last, Ack ack) implements Message {}

  /**
   * Receiver to sender, in OTU: which sender the receiver wants to lead.
   *
   * @param view the number of leader changes; the leader is sender {@code view mod n}
   */
  record View(long view) implements Message {}

  /**
   * Sender to receiver, or receiver to peer: vouches for entries by their digests, no matter which
   * replica sends the entries themselves (docs/protocol.md, section 4).
   *
   * @param runs at least one, in ascending order
   */
  record Vouch(List<Run> runs) implements Message {
    /** Returns the first entry of the first run. */
    public long first() {
      return runs.get(0).first();
    }

    /** Returns the last entry of the last run. */
    public long last() {
      return runs.get(runs.size() - 1).last();
    }
  }

  /**
   * The digest of an inclusive range of entries.
   *
   * @param digest the SHA-256 of the encoded entries; must not be modified
   */
  // An array is safe here, because runs are never compared with equals.
  @SuppressWarnings("ArrayRecordComponent")
  record Run(long first, long last, byte[] digest) {}

  /**
   * Receiver to sender or peer: requests a {@link Vouch} for as much of an inclusive range as the
   * other replica can answer.
   */
  record Doubt(long first, long last) implements Message {}
}
