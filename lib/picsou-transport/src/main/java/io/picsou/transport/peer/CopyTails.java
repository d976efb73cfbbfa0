package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.core.vouch.LogTail;
import io.picsou.transport.Wire;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a sender from continuing the copies of another log that has the same fingerprint. Receivers
 * name the last entries of their copies, and the sender stops if its own differ. A receiver that
 * has just started also waits for the sender's {@link TailApprovals approval}.
 *
 * <p>The sender compares a tail when it reaches those entries, or at once if it still holds them.
 * Otherwise it reads the tail again. It approves a tail that it cannot compare, so that a trimmed
 * log stops no link.
 *
 * <p>Only the driver thread may use this class, unless a method says otherwise.
 */
public final class CopyTails {
  private static final Logger LOG = LoggerFactory.getLogger(CopyTails.class);

  /** What the sender knows of one receiver's copy. A difference outlasts the connection. */
  private static final class Copy {
    final LogTail tail;
    boolean awaitsApproval;
    boolean isConnected = true;
    boolean needsHistory;

    /** The first entry of the tail that is neither compared nor given up. */
    long next;

    /** The first entry that differs, or 0. */
    long difference;

    Copy(LogTail tail, boolean awaitsApproval) {
      this.tail = tail;
      this.awaitsApproval = awaitsApproval;
      this.next = tail.first();
    }

    boolean isDecided() {
      return difference > 0 || next <= 0 || next > tail.last();
    }

    boolean awaitsHistory() {
      return isConnected && needsHistory && !isDecided();
    }

    void giveUp() {
      next = 0;
    }
  }

  /** Sends a receiver the first entry that differs from its copy, or 0 for an approval. */
  interface Verdicts {
    void send(int receiver, long difference);
  }

  private final Link link;
  private final Verdicts verdicts;
  private final Map<Integer, Copy> copies = new TreeMap<>();
  private SenderProtocol core;
  private BooleanSupplier isLogFile;
  private boolean mayReadAgain = true;
  private volatile String refusal;

  CopyTails(Link link, Verdicts verdicts) {
    this.link = link;
    this.verdicts = verdicts;
  }

  /**
   * Must be called before the driver starts.
   *
   * @param hasFingerprint says whether the log is known to be a file. The entries of other logs may
   *     change when they are read again
   */
  public void attach(SenderProtocol sender, BooleanSupplier hasFingerprint) {
    core = sender;
    isLogFile = hasFingerprint;
  }

  /**
   * Compares at once, because the receiver's first acknowledgment frees the entries of its tail.
   */
  void onConnected(int receiver, Wire.Hello hello) {
    LogTail tail = new LogTail(hello.getTailFirst(), hello.getTailList());
    Copy copy = new Copy(tail, hello.getAwaitsTailApproval());
    Copy before = copies.put(receiver, copy);
    if (before != null && before.tail.equals(tail)) {
      copy.difference = before.difference;
    }
    if (!copy.isDecided() && tail.first() <= core.offered()) {
      comparePassed(copy);
    }
    updateRefusal();
  }

  private void comparePassed(Copy copy) {
    long last = copy.tail.last();
    for (long sequence = copy.next; sequence <= last; sequence++) {
      Frame held = core.held(sequence);
      if (held != null) {
        compare(copy, held);
      }
    }
    if (last <= core.offered()) {
      copy.needsHistory = mayReadAgain && copy.awaitsApproval;
      if (!copy.needsHistory) {
        copy.giveUp();
      }
    }
  }

  /** An operator can let the link continue by stopping a receiver whose copy is wrong. */
  void onDisconnected(int receiver) {
    if (copies.containsKey(receiver)) {
      copies.get(receiver).isConnected = false;
      updateRefusal();
    }
  }

  /** Returns whether the sender may continue with the next entries of its log. */
  public boolean admits(Frame next) {
    for (Copy copy : copies.values()) {
      compare(copy, next);
      if (!copy.needsHistory && copy.tail.last() < next.first()) {
        copy.giveUp(); // The log has a gap there.
      }
    }
    updateRefusal();
    return refusal == null;
  }

  /** Takes entries that were read again. */
  public void onHistory(Frame entries) {
    copies.values().forEach(copy -> compare(copy, entries));
    updateRefusal();
  }

  private void compare(Copy copy, Frame entries) {
    if (!copy.isDecided() && entries.first() <= copy.tail.last() && entries.last() >= copy.next) {
      copy.difference = isLogFile.getAsBoolean() ? copy.tail.firstDifference(entries) : 0;
      copy.next = entries.last() + 1;
    }
  }

  /**
   * Sends the verdicts that are due. A sender that has stopped before a difference sends none, so
   * the link continues by itself once the right log is back.
   */
  public void sendVerdicts() {
    copies.forEach((receiver, copy) -> {
      if (copy.isConnected
          && copy.awaitsApproval
          && copy.isDecided()
          && (copy.difference == 0 || copy.tail.last() <= core.offered())) {
        copy.awaitsApproval = false;
        verdicts.send(receiver, copy.difference);
      }
    });
  }

  /** Approves the tails that only another read could compare, from now on. */
  public void forgoReadingAgain() {
    mayReadAgain = false;
    copies.values().stream().filter(copy -> copy.needsHistory).forEach(Copy::giveUp);
  }

  /** Returns an entry that must be read again and passed to {@link #onHistory}, or 0. */
  public long historyWanted() {
    for (Copy copy : copies.values()) {
      if (copy.awaitsHistory()) {
        return copy.next;
      }
    }
    return 0;
  }

  /** Gives up the tails that wait for an entry that the log lacks. Returns false if none does. */
  public boolean onHistoryGone(long sequence) {
    boolean wasWanted = false;
    for (Copy copy : copies.values()) {
      if (copy.awaitsHistory() && copy.next == sequence) {
        copy.giveUp();
        wasWanted = true;
      }
    }
    return wasWanted;
  }

  private void updateRefusal() {
    Cluster receivers = link.receiving();
    IntPredicate differs =
        id -> copies.containsKey(id) && copies.get(id).isConnected && copies.get(id).difference > 0;
    if (receivers.stakeOf(differs) < receivers.honestStake()) {
      refusal = null;
    } else if (refusal == null) {
      int receiver = IntStream.range(0, receivers.size()).filter(differs).findFirst().orElseThrow();
      refusal =
          ("Entry %s of this sender's log differs from the copy of receiver %s of link %s, so the sender"
                  + " has stopped. Either the copy is damaged, or one of the files was"
                  + " replaced or restored from a backup. See"
                  + " docs/troubleshooting.md#another-log")
              .formatted(copies.get(receiver).difference, receiver, link.id());
      LOG.error("{}", refusal);
    }
  }

  /** Returns why the sender has stopped, or null. Any thread may call this. */
  public String refusal() {
    return refusal;
  }
}
