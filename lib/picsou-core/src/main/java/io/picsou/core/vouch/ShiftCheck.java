package io.picsou.core.vouch;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether the log of an outvoted sender is shifted, or only has a changed entry. Its
 * ordinary digests cannot show that before the next run, because each covers its run from the
 * start.
 *
 * <p>The sender must match the last two verified entries. A shifted log could do that if lines
 * repeat, so neither may occur twice among the recent entries. Not thread-safe.
 *
 * <p>A receiver starts this check if delivery stalls without that sender's vote, and no sender
 * contradicts it. A shifted log still passes if both lines recur at a greater distance than the
 * recent entries cover.
 */
final class ShiftCheck {
  /** The number of verified entries among which the last two must be unique. */
  static final int ENTRIES = 16;

  /** Entries that are larger than this together are not kept. Their runs are short anyway. */
  private static final int MAX_BYTES = 1 << 20;

  /** The last verified entries. The store releases them when all peers have them. */
  private final ArrayDeque<Frame> recent = new ArrayDeque<>();

  private long recentBytes;

  /** The digests that each asked sender has yet to match. There are none after its last answer. */
  private final Map<Integer, List<Message.Run>> expected = new HashMap<>();

  /** Adds entries that have just been verified, which ends all checks. */
  void onVerified(Frame part) {
    expected.clear();
    recent.add(part);
    recentBytes += part.sizeBytes();
    while (!recent.isEmpty()
        && (recentBytes > MAX_BYTES || recent.peek().last() <= part.last() - ENTRIES)) {
      recentBytes -= recent.poll().sizeBytes();
    }
  }

  /** Forgets a sender's answers, because its log may have been repaired. */
  void onReconnected(int sender) {
    expected.remove(sender);
  }

  /** Returns the last entry that was added and is still kept, or -1. */
  long lastVerified() {
    return recent.isEmpty() ? -1 : recent.peekLast().last();
  }

  /** Returns the entries whose digests a sender should be asked for, in ascending order. */
  List<Long> questions(int sender) {
    return expected.computeIfAbsent(sender, id -> digests()).stream()
        .map(Message.Run::first)
        .toList();
  }

  private List<Message.Run> digests() {
    List<Entry> entries = recent.stream().flatMap(part -> part.entries().stream()).toList();
    List<Message.Run> digests = new ArrayList<>();
    for (Entry asked : entries.subList(Math.max(0, entries.size() - 2), entries.size())) {
      byte[] payload = asked.payload();
      if (entries.stream().filter(each -> Arrays.equals(each.payload(), payload)).count() == 1) {
        digests.add(digest(asked.sequence()));
      }
    }
    return digests.size() == 2 ? digests : new ArrayList<>();
  }

  private Message.Run digest(long sequence) {
    Frame part = recent.stream().filter(each -> each.last() >= sequence).findFirst().orElseThrow();
    RunDigest digest = new RunDigest(sequence);
    digest.add(part.slice(sequence, sequence));
    return new Message.Run(sequence, sequence, digest.value());
  }

  /** Returns whether this digest of a sender completes its check with success. */
  boolean isPassedBy(int sender, Message.Run vouched) {
    List<Message.Run> open = expected.getOrDefault(sender, List.of());
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).first() == vouched.first() && open.get(i).last() == vouched.last()) {
        if (Arrays.equals(open.remove(i).digest(), vouched.digest())) {
          return open.isEmpty();
        }
        open.clear();
      }
    }
    return false;
  }
}
