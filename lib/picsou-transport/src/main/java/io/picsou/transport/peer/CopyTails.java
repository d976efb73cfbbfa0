package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import io.picsou.transport.Wire;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a sender from continuing the copies of another log that has the same fingerprint. Receivers
 * name the last entries of their copies, and the sender stops before one that differs. Only the
 * driver thread may use this class, unless a method says otherwise.
 */
public final class CopyTails {
  private static final Logger LOG = LoggerFactory.getLogger(CopyTails.class);

  private final Link link;
  private final Map<Integer, LogTail> tails = new TreeMap<>();
  private volatile String refusal;

  CopyTails(Link link) {
    this.link = link;
  }

  void onConnected(int receiver, Wire.Hello hello) {
    tails.put(receiver, new LogTail(hello.getTailFirst(), hello.getTailList()));
  }

  /** An operator can let the link continue by stopping a receiver whose copy is wrong. */
  void onDisconnected(int receiver) {
    tails.remove(receiver);
  }

  /** Returns whether the sender may continue with these entries of a log file. */
  public boolean admits(Frame entries) {
    Cluster receivers = link.receiving();
    IntPredicate differs = id -> tails.getOrDefault(id, LogTail.NONE).firstDifference(entries) > 0;
    if (receivers.stakeOf(differs) < receivers.honestStake()) {
      refusal = null;
    } else if (refusal == null) {
      int receiver = IntStream.range(0, receivers.size()).filter(differs).findFirst().orElseThrow();
      refusal =
          ("Entry %s of this sender's log differs from the copy of receiver %s of link %s, so the sender"
                  + " has stopped before it. Either the copy is damaged, or one of the files was"
                  + " replaced or restored from a backup. See"
                  + " docs/troubleshooting.md#another-log")
              .formatted(tails.get(receiver).firstDifference(entries), receiver, link.id());
      LOG.error("{}", refusal);
    }
    return refusal == null;
  }

  /** Returns why the sender has stopped, or null. Any thread may call this. */
  public String refusal() {
    return refusal;
  }
}
