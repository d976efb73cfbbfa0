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
 * <p>The sender must match two entries: the last verified one, and the last one before it that has
 * another payload. The first alone would match in a shifted log if a line repeats. Not thread-safe.
 */
final class ShiftCheck {
  /** The number of verified entries among which the check looks for two different payloads. */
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
    Entry last = entries.get(entries.size() - 1);
    for (int i = entries.size() - 2; i >= 0; i--) {
      if (!Arrays.equals(entries.get(i).payload(), last.payload())) {
        return new ArrayList<>(List.of(digest(entries.get(i).sequence()), digest(last.sequence())));
      }
    }
    return new ArrayList<>();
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
