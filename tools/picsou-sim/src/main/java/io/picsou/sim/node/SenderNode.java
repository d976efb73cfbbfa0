package io.picsou.sim.node;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.SenderProtocol;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** A replica of the sending cluster: reads the log and commits its offset up to the QUACK. */
public final class SenderNode extends Node<SenderProtocol> {
  /** Makes the protocol. */
  @FunctionalInterface
  public interface Factory {
    /**
     * @param after what is QUACKed already
     */
    SenderProtocol create(Link link, long after);
  }

  private final Factory factory;
  private final LogCopy copy;

  /** The starts of snapshots that its protocol knows, and since when. */
  private final Map<Long, Long> starts = new HashMap<>();

  private long visible;
  private long offset;
  private long startedAfter;
  private boolean startedAfterGap;
  private long offsetAtNanos;
  private boolean readingHistory;

  public SenderNode(
      NodeContext context, Peer peer, Link link, boolean correct, long seed, Factory factory) {
    super(context, peer, link, correct, seed);
    this.factory = factory;
    this.copy = new LogCopy(context.log());
  }

  /** The cluster has committed something: this replica learns of it a little later. */
  public void committed() {
    long upTo = context.log().committed();
    long lag = random.nextLong(context.nodeOptions().readLagNanos() + 1);
    context.events().in(lag, () -> read(upTo));
  }

  /** The offset that it starts from after a crash. */
  public long offset() {
    return offset;
  }

  /** What it took for QUACKed when it started last. */
  public long startedAfter() {
    return startedAfter;
  }

  /**
   * Whether it ever started with what its copy has first, though nobody may have what is before.
   */
  public boolean startedAfterGap() {
    return startedAfterGap;
  }

  /** What it has of the log. */
  public LogCopy copy() {
    return copy;
  }

  /** Whether it can give an entry now. */
  public boolean canSupply(long sequence) {
    return up() && sequence <= visible && copy.has(sequence);
  }

  /** Whether it has known a start for so long. It does not read its whole log only to find them. */
  public boolean knowsStart(long start, long forNanos) {
    Long since = starts.get(start);
    return since != null && canSupply(start) && context.nowNanos() - since >= forNanos;
  }

  /** Old entries leave its copy, but none that it has not read. */
  public void expire(long upTo) {
    copy.lose(1, Math.min(upTo, up() ? protocol().offered() : offset));
  }

  /** Where entries are gone up to another than a start, it cannot tell that there is a gap. */
  @Override
  SenderProtocol create() {
    readingHistory = false;
    starts.clear();
    long next = copy.next(offset + 1);
    startedAfter = context.log().isStart(next) ? offset : next - 1;
    startedAfterGap |= startedAfter > offset;
    return factory.create(link(), startedAfter);
  }

  @Override
  void runApplication() {
    long wanted = protocol().historyWanted();
    if (wanted > 0 && !readingHistory) {
      readingHistory = true;
      in(context.nodeOptions().readLagNanos(), () -> readHistory(wanted));
    }
    feed();
    if (context.nowNanos() - offsetAtNanos >= context.nodeOptions().offsetNanos()) {
      offsetAtNanos = context.nowNanos();
      offset = protocol().quacked();
    }
  }

  @Override
  void onCrash(boolean losesUnsynced) {
    // Its log and its offset are durable.
  }

  private void read(long upTo) {
    visible = Math.max(visible, upTo);
    if (up()) {
      in(0, this::settle);
    }
  }

  /** At every event: the window may be full, or the sender may wait for receivers that lag. */
  private void feed() {
    SenderProtocol sender = protocol();
    boolean room = true;
    for (long next = copy.next(sender.offered() + 1); next <= visible && room; ) {
      room = sender.offer(run(next), localNanos());
      next = copy.next(sender.offered() + 1);
    }
  }

  private void readHistory(long from) {
    readingHistory = false;
    if (copy.has(from)) {
      protocol().history(run(from), localNanos());
    } else {
      long[] laterStarts = copy.starts(from, visible);
      Arrays.stream(laterStarts).forEach(this::learnStart);
      protocol().historyGone(from, laterStarts, localNanos());
    }
    settle();
  }

  private Frame run(long from) {
    Frame run = copy.run(from, Math.min(visible, from + context.nodeOptions().runLength() - 1));
    if (run.isStart()) {
      learnStart(from);
    }
    return run;
  }

  private void learnStart(long start) {
    starts.putIfAbsent(start, context.nowNanos());
  }
}
