package io.picsou.connect.source.resilientdb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Determines from signed PBFT messages which batches are committed. A batch is committed when a
 * quorum of replicas has signed a commit for it in the same view. Not thread-safe.
 *
 * <p>The first quorum for a sequence number decides. Replicas also vote for a no-op that a view
 * change proposes for a committed number, or for another batch with the number that they committed
 * last, and ignore the result. Any other second quorum means that the cluster has used its numbers
 * again, and is a {@linkplain #conflict conflict}.
 */
final class CommitTally {
  /** The approximate memory that a message needs, apart from its data. */
  private static final int MESSAGE_BYTES = 200;

  private static final int MAX_HASH_BYTES = 32;

  /** How many dropped sequence numbers are still checked for conflicts. */
  private static final int MAX_DROPPED = 4096;

  /** How many competing choices are tracked for a dropped sequence number. */
  private static final int MAX_DROPPED_CHOICES = 16;

  private final Membership members;
  private final TreeMap<Long, Slot> open = new TreeMap<>();

  /** The slots below {@link #floor}, without their proposals, in the order of their arrival. */
  private final Map<Long, Slot> dropped = new LinkedHashMap<>();

  private long floor;
  private long bytes;
  private long highestCommitted;
  private long conflict;

  /** The first batch of the log. A cluster that starts again commits another in its place. */
  private BatchId origin;

  /** What a commit message votes for: one batch in one view. */
  private record Choice(long view, BatchId batch) {}

  /**
   * The commits for one choice.
   *
   * @param late whether a later batch was committed before the first of them arrived
   */
  private record Votes(Set<Long> signers, boolean late) {}

  /** The messages about one sequence number. */
  private static final class Slot {
    private final Map<BatchId, CommittedBatch> proposals = new HashMap<>();
    private final Map<Choice, Votes> commits = new HashMap<>();
    private BatchId committed;
    private long bytes;
  }

  /**
   * @param origin the log's oldest batch that is not a no-op, or null if it is yet to come
   */
  CommitTally(Membership members, BatchId origin) {
    this.members = members;
    this.origin = origin;
  }

  /**
   * Counts a message. A replica checks a signature against the key of its signer, but accepts any
   * sender, so only the signer identifies a vote.
   */
  void add(RequestMessage message, long signer) {
    if (message.sequence() <= 0
        || message.hash().length > MAX_HASH_BYTES
        || !members.isReplica().test(signer)) {
      return;
    }
    if (message.type() == RequestMessage.PROPOSAL && message.sequence() >= floor) {
      addProposal(new CommittedBatch(message.sequence(), message.data(), message.hash()));
    } else if (message.type() == RequestMessage.COMMIT && message.sender() == signer) {
      addCommit(new Choice(message.view(), BatchId.of(message.sequence(), message.hash())), signer);
    }
  }

  /** A proposal only supplies the data for a hash, so it does not matter which replica sent it. */
  private void addProposal(CommittedBatch batch) {
    if (batch.isIntact()) {
      Slot slot = slot(batch.sequence());
      if (slot.proposals.putIfAbsent(batch.id(), batch) == null) {
        count(slot, batch.data().length);
      }
    }
  }

  private void addCommit(Choice choice, long signer) {
    BatchId batch = choice.batch();
    Slot slot = slot(batch.sequence());
    boolean isOpen = batch.sequence() >= floor;
    if (!isOpen) {
      limitChoices(slot);
    }
    Votes votes =
        slot.commits.computeIfAbsent(
            choice, unused -> new Votes(new HashSet<>(), highestCommitted > batch.sequence()));
    if (votes.signers().add(signer) && isOpen) {
      count(slot, 0);
    }
    if (votes.signers().size() >= members.quorum()) {
      decide(slot, batch, votes.late());
    }
  }

  private void decide(Slot slot, BatchId batch, boolean late) {
    boolean replacesOrigin =
        origin != null && origin.sequence() == batch.sequence() && !origin.equals(batch);
    boolean replacesOlder = late && slot.committed != null && !slot.committed.equals(batch);
    if (!batch.isNoOp() && (replacesOrigin || replacesOlder)) {
      conflict = batch.sequence();
    } else if (slot.committed == null) {
      slot.committed = batch;
      highestCommitted = Math.max(highestCommitted, batch.sequence());
      if (origin == null && !batch.isNoOp()) {
        origin = batch;
      }
    }
  }

  private void count(Slot slot, int dataBytes) {
    slot.bytes += MESSAGE_BYTES + dataBytes;
    bytes += MESSAGE_BYTES + dataBytes;
  }

  private Slot slot(long sequence) {
    if (sequence >= floor) {
      return open.computeIfAbsent(sequence, unused -> new Slot());
    }
    if (!dropped.containsKey(sequence)) {
      remember(sequence, new Slot());
    }
    return dropped.get(sequence);
  }

  private static void limitChoices(Slot slot) {
    if (slot.commits.size() > MAX_DROPPED_CHOICES) {
      slot.commits.clear();
    }
  }

  private void remember(long sequence, Slot slot) {
    if (dropped.size() == MAX_DROPPED) {
      dropped.remove(dropped.keySet().iterator().next());
    }
    dropped.put(sequence, slot);
  }

  /** Discards the batches of all lower sequence numbers. */
  void drop(long below) {
    floor = Math.max(floor, below);
    Map<Long, Slot> old = open.headMap(floor);
    old.forEach((sequence, slot) -> {
      bytes -= slot.bytes;
      slot.proposals.clear();
      limitChoices(slot);
      remember(sequence, slot);
    });
    old.clear();
  }

  /** Returns the committed batches from a sequence number on, up to the first missing one. */
  List<CommittedBatch> from(long sequence) {
    List<CommittedBatch> batches = new ArrayList<>();
    for (long next = sequence; has(next); next++) {
      batches.add(batch(next));
    }
    return batches;
  }

  boolean has(long sequence) {
    return batch(sequence) != null;
  }

  private CommittedBatch batch(long sequence) {
    Slot slot = open.get(sequence);
    return slot == null || slot.committed == null ? null : slot.proposals.get(slot.committed);
  }

  /** Returns the first sequence number after the given one that has a committed batch, or 0. */
  long after(long sequence) {
    return open.tailMap(sequence, false).keySet().stream().filter(this::has).findFirst().orElse(0L);
  }

  /** Returns the lowest committed batch that is neither dropped nor a no-op, or null. */
  BatchId oldest() {
    return open.values().stream()
        .map(slot -> slot.committed)
        .filter(batch -> batch != null && !batch.isNoOp())
        .findFirst()
        .orElse(null);
  }

  /** Returns a sequence number under which two different batches were committed, or 0. */
  long conflict() {
    return conflict;
  }

  /** Returns the approximate memory that the slots use which are not dropped. */
  long bytes() {
    return bytes;
  }
}
