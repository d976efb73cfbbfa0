package io.picsou.core.multipath;

import io.picsou.core.entry.Frame;

/**
 * A run that is not QUACKed. It is kept after it has arrived, because receivers may lose it.
 *
 * <p>In this package, a run is the part of one stripe that a sender has read at once, and its
 * <i>owner</i> is the sender that is responsible for it. The runs of vouching are unrelated.
 */
final class AssignedRun {
  final long first;
  final long last;
  final int bytes;
  final long stripe;

  /** The owner's position in the stripe's succession, which repeats. */
  int attempt = -1;

  /** How many owners have missed its deadline. */
  int losses;

  SenderState owner;

  /** Since when it has been due. */
  long sinceNanos;

  /** A new successor is not blamed for a run, because it may not know yet that it is one. */
  boolean ownerKnows;

  /** Whether the other senders had nothing older to send at the last check. */
  boolean due;

  /** Whether a quorum has shown it. */
  boolean arrived;

  /** Whether it has been counted towards its owner's pace. */
  boolean credited;

  AssignedRun(Frame frame, long stripe) {
    this.first = frame.first();
    this.last = frame.last();
    this.bytes = frame.sizeBytes();
    this.stripe = stripe;
  }
}
