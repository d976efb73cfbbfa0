package io.picsou.rsm.resilientdb;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Determines from PBFT messages which batches are committed. A batch is committed when a quorum of
 * replicas has sent a commit for it in the same view. A primary may have proposed other batches for
 * the same sequence number, and a later view may commit a no-op for it, which replicas ignore. Not
 * thread-safe.
 */
final class CommitTally {
  /** The approximate memory that a message needs, apart from its data. */
  private static final int MESSAGE_BYTES = 200;

  private final int quorum;
  private final TreeMap<Long, Votes> open = new TreeMap<>();
  private long bytes;

  /** What a commit message votes for: one batch in one view. */
  private record Choice(long view, String hash) {}

  private static final class Votes {
    private final Map<String, Batch> proposals = new HashMap<>();
    private final Map<Choice, Set<Integer>> commits = new HashMap<>();
    private String committed;
    private long bytes;

    private Batch batch() {
      return committed == null ? null : proposals.get(committed);
    }
  }

  /**
   * @param replicas how many the cluster has
   */
  CommitTally(int replicas) {
    this.quorum = 2 * ((replicas - 1) / 3) + 1;
  }

  void add(Message message) {
    String hash = new String(message.hash(), StandardCharsets.ISO_8859_1);
    if (message.type() == Message.PROPOSAL) {
      Batch batch = new Batch(message.sequence(), message.data(), message.hash());
      if (votes(message).proposals.putIfAbsent(hash, batch) == null) {
        count(message, message.data().length);
      }
    } else if (message.type() == Message.COMMIT) {
      Votes votes = votes(message);
      Set<Integer> senders =
          votes.commits.computeIfAbsent(
              new Choice(message.view(), hash), choice -> new HashSet<>());
      if (senders.add(message.sender())) {
        count(message, 0);
      }
      if (votes.committed == null && senders.size() >= quorum) {
        votes.committed = hash;
      }
    }
  }

  private void count(Message message, int dataBytes) {
    votes(message).bytes += MESSAGE_BYTES + dataBytes;
    bytes += MESSAGE_BYTES + dataBytes;
  }

  private Votes votes(Message message) {
    return open.computeIfAbsent(message.sequence(), sequence -> new Votes());
  }

  /** Discards the votes for all lower sequence numbers. */
  void drop(long below) {
    Map<Long, Votes> old = open.headMap(below);
    for (Votes votes : old.values()) {
      bytes -= votes.bytes;
    }
    old.clear();
  }

  /** The committed batches from a sequence on without a gap. */
  List<Batch> from(long sequence) {
    List<Batch> batches = new ArrayList<>();
    for (long next = sequence; has(next); next++) {
      batches.add(batch(next));
    }
    return batches;
  }

  boolean has(long sequence) {
    return batch(sequence) != null;
  }

  private Batch batch(long sequence) {
    Votes votes = open.get(sequence);
    return votes == null ? null : votes.batch();
  }

  /** Whether a later batch is committed. */
  boolean hasAfter(long sequence) {
    return open.tailMap(sequence, false).values().stream().anyMatch(each -> each.batch() != null);
  }

  /** Returns the approximate memory that the tally uses. */
  long bytes() {
    return bytes;
  }
}
