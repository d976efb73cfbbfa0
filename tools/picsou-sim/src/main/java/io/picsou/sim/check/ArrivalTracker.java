package io.picsou.sim.check;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Messages;
import io.picsou.sim.node.CommittedLog;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.Observer;
import io.picsou.sim.node.ReceiverNode;
import java.util.BitSet;

/**
 * Records which entries the network has brought to each receiver since that receiver last started.
 */
final class ArrivalTracker implements Observer {
  private final CommittedLog log;
  private final BitSet[] arrived;

  /** The arrived entries that are not forged. */
  private final BitSet[] committed;

  /** The genuine entries that have reached any correct receiver. Crashes do not clear these. */
  private final BitSet anywhere = new BitSet();

  ArrivalTracker(CommittedLog log, int receivers) {
    this.log = log;
    arrived = new BitSet[receivers];
    committed = new BitSet[receivers];
    for (int i = 0; i < receivers; i++) {
      arrived[i] = new BitSet();
      committed[i] = new BitSet();
    }
  }

  @Override
  public void started(Node<?> node) {
    if (node instanceof ReceiverNode receiver) {
      BitSet own = arrived[node.peer().replica()];
      own.clear();
      own.set(0, (int) receiver.durable() + 1);
      committed[node.peer().replica()].clear();
      committed[node.peer().replica()].or(own);
    }
  }

  @Override
  public void received(Node<?> at, Envelope in) {
    Frame frame = Messages.frame(in.message());
    if (frame != null && at instanceof ReceiverNode && frame.last() < Integer.MAX_VALUE) {
      arrived[at.peer().replica()].set((int) frame.first(), (int) frame.last() + 1);
      if (log.willContain(frame)) {
        committed(at, frame.first(), frame.last());
        return;
      }
      for (long next = frame.first(); next <= frame.last(); next++) {
        if (log.willContain(frame.slice(next, next))) {
          committed(at, next, next);
        }
      }
    }
  }

  private void committed(Node<?> at, long first, long last) {
    committed[at.peer().replica()].set((int) first, (int) last + 1);
    if (at.correct()) {
      anywhere.set((int) first, (int) last + 1);
    }
  }

  /** Skipped entries count as arrived, because the receiver acknowledges them. */
  @Override
  public void skipped(ReceiverNode at, long first, long last) {
    arrived[at.peer().replica()].set((int) first, (int) last + 1);
    committed(at, first, last);
  }

  boolean has(int receiver, long sequence) {
    return sequence < Integer.MAX_VALUE && arrived[receiver].get((int) sequence);
  }

  /** Returns the sequence number up to which a receiver has got all genuine entries. */
  long prefix(int receiver) {
    return committed[receiver].nextClearBit(1) - 1L;
  }

  /** Returns the sequence number up to which each entry has reached some correct receiver. */
  long prefixAnywhere() {
    return anywhere.nextClearBit(1) - 1L;
  }
}
