package io.picsou.core.protocol;

import io.picsou.core.entry.Frame;
import java.util.List;

/** Everything that travels on a link or between the receivers of one cluster. */
public sealed interface Message {
  /**
   * Sender to receiver: entries.
   *
   * @param resend whether this is not the first attempt
   * @param quacked the sender's highest contiguous QUACK (docs/protocol.md, section 7); of a
   *     one-shot sender, which has no QUACKs, the last entry that it sent before
   */
  record Data(Frame frame, boolean resend, long quacked) implements Message {}

  /**
   * Sender to receiver, or leading receiver to its peers: asks for an acknowledgment at once, and
   * tells what exists.
   *
   * @param quacked the sender's highest contiguous QUACK
   * @param offered the highest sequence of the sender's log so far
   * @param gone an entry that this receiver lacks and the sender cannot give any more, or 0
   * @param starts where snapshots start behind what this receiver lacks, as far as the sender can
   *     give them; in order, and not to be changed
   */
  record Probe(long quacked, long offered, long gone, long[] starts) implements Message {
    private static final long[] NONE = {};

    /** Of a sender that can give all that this receiver lacks. */
    public Probe(long quacked, long offered) {
      this(quacked, offered, 0, NONE);
    }
  }

  /**
   * Receiver to sender, or receiver to local peer: what the receiver has.
   *
   * @param needless how many entries senders have sent again, since the receiver started, that were
   *     only late (docs/protocol.md, section 6)
   * @param heard one bit for every sender, as {@link java.util.BitSet#toLongArray} has them:
   *     whether it has lately transmitted anything to this receiver ("Dead paths" in section 6);
   *     may be shorter than there are senders, or longer if it is a lie; not to be changed
   */
  record Acknowledge(Ack ack, long needless, long[] heard) implements Message {
    private static final long[] NOBODY = {};

    /** Of a receiver that tells nothing about senders. */
    public Acknowledge(Ack ack) {
      this(ack, 0, NOBODY);
    }
  }

  /**
   * Receiver to local peer: entries from the sending cluster, or the answer to a {@link Fetch}.
   *
   * @param ack what the forwarding receiver has, riding along
   */
  record Forward(Frame frame, Ack ack) implements Message {}

  /**
   * Receiver to local peer, or in some strategies to a sender: asks for the entries of a range that
   * the other has; both ends included.
   *
   * @param ack what the asking receiver has
   */
  record Fetch(long first, long last, Ack ack) implements Message {}

  /**
   * Receiver to sender, in OTU: which sender the receiver wants to lead.
   *
   * @param view counts the changes of the leader; sender {@code view mod n} is meant
   */
  record View(long view) implements Message {}

  /**
   * Sender to receiver, or receiver to local peer: the log has such entries, whoever brings them
   * (docs/protocol.md, section 4).
   *
   * @param runs at least one, each beginning behind the one before
   */
  record Vouch(List<Run> runs) implements Message {
    /** The first entry of all. */
    public long first() {
      return runs.get(0).first();
    }

    /** The last entry of all. */
    public long last() {
      return runs.get(runs.size() - 1).last();
    }
  }

  /**
   * Some consecutive entries; both ends included.
   *
   * @param digest the SHA-256 of them as they are encoded; not to be changed
   */
  // An array, because nobody compares the runs themselves.
  @SuppressWarnings("ArrayRecordComponent")
  record Run(long first, long last, byte[] digest) {}

  /** Receiver to sender, or to local peer: asks for a {@link Vouch} of as many of the entries. */
  record Doubt(long first, long last) implements Message {}
}
