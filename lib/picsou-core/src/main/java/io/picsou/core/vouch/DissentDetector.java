package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Message;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds senders that vouch for other entries than the agreed ones. That reveals a log that differs
 * even if other senders transmit the differing entries. Not thread-safe.
 *
 * <p>A digest of another range than the agreed one is compared while the receiver verifies those
 * entries, but not if it arrives later.
 */
final class DissentDetector {
  /** How many agreed digests are kept for senders that vouch later than the others. */
  static final int MAX_DIGESTS = 1 << 12;

  private record Range(long first, long last) {
    Range(Message.Run run) {
      this(run.first(), run.last());
    }
  }

  /**
   * An agreed digest.
   *
   * @param others for each sender, the other digest that it has vouched for, or null
   */
  // The array is never compared with equals.
  @SuppressWarnings("ArrayRecordComponent")
  private record Agreed(Message.Run run, byte[][] others) {}

  private final Cluster senders;
  private final Map<Range, Agreed> agreed = new LinkedHashMap<>();

  /** For each sender, the last of its digests that was found to be correct, or null. */
  private final Message.Run[] confirmed;

  private final VouchTally.DissentListener listener;

  private final OutvotedSenders outvoted;
  private Dispute replacement;

  DissentDetector(Cluster senders, OutvotedSenders outvoted, VouchTally.DissentListener listener) {
    this.outvoted = outvoted;
    this.senders = senders;
    this.confirmed = new Message.Run[senders.size()];
    this.listener = listener;
  }

  void onAgreed(Message.Run run) {
    agreed.put(new Range(run), new Agreed(run, new byte[senders.size()][]));
    if (agreed.size() > MAX_DIGESTS) {
      agreed.remove(agreed.keySet().iterator().next());
    }
  }

  /** Forgets a digest that is no longer agreed. */
  void onRevoked(Message.Run run) {
    agreed.remove(new Range(run));
    outvoted.onRevoked(run);
  }

  /** Compares a sender's digest with the agreed one for the same entries, if there is one. */
  void check(int sender, Message.Run vouched) {
    Agreed expected = agreed.get(new Range(vouched));
    if (expected == null) {
      return;
    }
    if (Arrays.equals(expected.run().digest(), vouched.digest())) {
      confirmed[sender] = expected.run();
      outvoted.onConfirmed(sender, expected.run().last());
      return;
    }
    outvoted.onContradicted(sender, expected.run());
    Message.Run prefix = confirmed[sender];
    boolean isNarrowed =
        prefix != null && prefix.first() == vouched.first() && prefix.last() < vouched.last();
    long sequence = isNarrowed ? prefix.last() + 1 : vouched.first();
    listener.onDissent(sender, sequence);
    expected.others()[sender] = vouched.digest();
    IntPredicate agrees = id -> Arrays.equals(expected.others()[id], vouched.digest());
    if (replacement == null && senders.stakeOf(agrees) >= senders.honestStake()) {
      List<Integer> ids = IntStream.range(0, senders.size()).filter(agrees).boxed().toList();
      replacement = new Dispute(sequence, ids, List.of(), DisputeKind.REPLACEMENT);
    }
  }

  /** Returns the first sign that enough senders have another log than before, or null. */
  Dispute replacement() {
    return replacement;
  }
}
