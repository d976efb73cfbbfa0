package io.picsou.core.vouch;

import io.picsou.core.protocol.Message;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds senders that vouch for other entries than the agreed ones. That reveals a log that differs
 * even if other senders transmit the differing entries. Not thread-safe.
 */
final class DissentDetector {
  /** How many agreed digests are kept for senders that vouch later than the others. */
  static final int MAX_DIGESTS = 1 << 12;

  private record Range(long first, long last) {
    Range(Message.Run run) {
      this(run.first(), run.last());
    }
  }

  private final Map<Range, Message.Run> agreed = new LinkedHashMap<>();

  /** For each sender, the last of its digests that was found to be correct, or null. */
  private final Message.Run[] confirmed;

  private final VouchTally.DissentListener listener;

  DissentDetector(int senders, VouchTally.DissentListener listener) {
    this.confirmed = new Message.Run[senders];
    this.listener = listener;
  }

  void onAgreed(Message.Run run) {
    agreed.put(new Range(run), run);
    if (agreed.size() > MAX_DIGESTS) {
      agreed.remove(agreed.keySet().iterator().next());
    }
  }

  /** Compares a sender's digest with the agreed one for the same entries, if there is one. */
  void check(int sender, Message.Run vouched) {
    Message.Run expected = agreed.get(new Range(vouched));
    if (expected == null) {
      return;
    }
    if (Arrays.equals(expected.digest(), vouched.digest())) {
      confirmed[sender] = expected;
      return;
    }
    Message.Run prefix = confirmed[sender];
    boolean isNarrowed =
        prefix != null && prefix.first() == vouched.first() && prefix.last() < vouched.last();
    listener.onDissent(sender, isNarrowed ? prefix.last() + 1 : vouched.first());
  }
}
