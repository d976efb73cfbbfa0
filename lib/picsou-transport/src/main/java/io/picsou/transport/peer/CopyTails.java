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
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a sender from continuing the copies of another log that has the same fingerprint. Receivers
 * describe the ends of their copies, and the sender stops if its log {@link CopyComparison
 * differs}. Receivers also wait for the sender's {@link TailApprovals approval}.
 *
 * <p>The sender compares a copy when it reaches its end, or at once if it still holds the entries.
 * Otherwise it reads them again.
 *
 * <p>Only the driver thread may use this class, unless a method says otherwise.
 */
public final class CopyTails {
  private static final Logger LOG = LoggerFactory.getLogger(CopyTails.class);

  /** What the sender knows of one receiver's copy. */
  private static final class Copy {
    final CopyComparison comparison;
    boolean awaitsVerdict;
    boolean isConnected = true;
    boolean hasAbstained;

    Copy(CopyComparison comparison, boolean awaitsVerdict) {
      this.comparison = comparison;
      this.awaitsVerdict = awaitsVerdict;
    }
  }

  /** Sends a verdict to a receiver. */
  interface Verdicts {
    void send(int receiver, CopyVerdict verdict);
  }

  private final Link link;
  private final Verdicts verdicts;
  private final Map<Integer, Copy> copies = new TreeMap<>();
  private final ChecksumIndex checksums = new ChecksumIndex();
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

  /** Any thread may call this. */
  public ChecksumIndex checksums() {
    return checksums;
  }

  /** Compares at once, because the receiver's first acknowledgment frees entries. */
  void onConnected(int receiver, Wire.Hello hello) {
    LogTail tail = new LogTail(hello.getTailFirst(), hello.getTailList());
    CopyComparison fresh =
        new CopyComparison(tail, CopyVerdict.checksum(hello.getChecksum()), checksums);
    CopyComparison before = copies.containsKey(receiver) ? copies.get(receiver).comparison : null;
    boolean isKnownToDiffer =
        before != null && before.hasCopyOf(fresh) && before.objection() != null;
    CopyComparison comparison = isKnownToDiffer ? before : fresh;
    copies.put(receiver, new Copy(comparison, hello.getAwaitsVerdict()));
    addHeld(comparison, comparison::nextInTail);
    addHeld(comparison, comparison::needed);
    updateRefusal();
  }

  private void addHeld(CopyComparison comparison, LongSupplier next) {
    for (long previous = 0; next.getAsLong() > previous; ) {
      previous = next.getAsLong();
      Frame held = core.heldFrom(previous);
      if (held != null) {
        add(comparison, held);
      }
    }
  }

  private void add(CopyComparison comparison, Frame entries) {
    if (isLogFile.getAsBoolean()) {
      comparison.add(entries);
    } else {
      skipUpTo(comparison, entries.last());
    }
  }

  private static void skipUpTo(CopyComparison comparison, long last) {
    while (comparison.needed() > 0 && comparison.needed() <= last) {
      comparison.skipNeeded();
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
    compare(next);
    return refusal == null;
  }

  /** Takes entries that are offered next, or that were read again. */
  public void compare(Frame entries) {
    copies.values().forEach(copy -> add(copy.comparison, entries));
    updateRefusal();
  }

  /**
   * Sends the verdicts that are due. A sender that has stopped before a difference sends none, so
   * the link continues by itself once the right log is back.
   */
  public void sendVerdicts() {
    copies.forEach((receiver, copy) -> {
      if (!copy.isConnected || !copy.awaitsVerdict) {
        return;
      }
      if (!mayReadAgain) {
        skipUpTo(copy.comparison, core.offered());
      }
      CopyVerdict verdict = copy.comparison.verdict();
      String objection = copy.comparison.objection();
      boolean isDue = objection == null || copy.comparison.end() <= core.offered();
      if (verdict != null && isDue && !(verdict.abstains() && copy.hasAbstained)) {
        copy.awaitsVerdict = verdict.abstains();
        copy.hasAbstained = verdict.abstains();
        verdicts.send(receiver, verdict);
        if (objection != null && refusal == null) {
          LOG.warn("{}. See docs/troubleshooting.md#another-log", describe(receiver));
        }
      }
    });
  }

  /** Does without the entries that only another read could supply, from now on. */
  public void forgoReadingAgain() {
    mayReadAgain = false;
  }

  /** Returns an entry that must be read again and passed to {@link #compare}, or 0. */
  public long historyWanted() {
    for (Copy copy : copies.values()) {
      if (historyWanted(copy) > 0) {
        return historyWanted(copy);
      }
    }
    return 0;
  }

  private long historyWanted(Copy copy) {
    boolean mayAsk = mayReadAgain && copy.isConnected && copy.awaitsVerdict;
    return mayAsk && copy.comparison.needed() <= core.offered() ? copy.comparison.needed() : 0;
  }

  /** Does without an entry that the log lacks. Returns false if no comparison has wanted it. */
  public boolean onHistoryGone(long sequence) {
    boolean wasWanted = false;
    for (Copy copy : copies.values()) {
      if (historyWanted(copy) == sequence) {
        copy.comparison.skipNeeded();
        wasWanted = true;
      }
    }
    return wasWanted;
  }

  /** Returns whether a receiver's copy was found to differ, even if it has disconnected since. */
  boolean differs(int receiver) {
    return copies.containsKey(receiver) && copies.get(receiver).comparison.objection() != null;
  }

  /** A voter whose log has differed only in earlier entries may still cast right votes. */
  private boolean stops(int receiver) {
    Copy copy = copies.get(receiver);
    boolean votes = link.sending().thresholds().r() > 0;
    return copy != null
        && copy.isConnected
        && (votes ? copy.comparison.hasDifferentTail() : copy.comparison.objection() != null);
  }

  private void updateRefusal() {
    Cluster receivers = link.receiving();
    IntPredicate stops = this::stops;
    if (receivers.stakeOf(stops) < receivers.honestStake()) {
      refusal = null;
    } else if (refusal == null) {
      refusal =
          describe(IntStream.range(0, receivers.size()).filter(stops).findFirst().orElseThrow())
              + ", so the sender has stopped. Either the copy is damaged, this replica's log differs"
              + " from the others, or one of the files was"
              + " replaced or restored from a backup. See docs/troubleshooting.md#another-log";
      LOG.error("{}", refusal);
    }
  }

  private String describe(int receiver) {
    return "This sender's log differs from the copy of receiver %s of link %s %s"
        .formatted(receiver, link.id(), copies.get(receiver).comparison.objection());
  }

  /** Returns why the sender has stopped, or null. Any thread may call this. */
  public String refusal() {
    return refusal;
  }
}
