package io.picsou.core.multipath;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.SentLog;
import io.picsou.core.protocol.Ack;
import io.picsou.core.schedule.StripeCutter;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Sends this sender's share of the old entries that one receiver lacks, by the same three rules as
 * new entries (docs/protocol.md, section 7). It has its own instances of those rules, because they
 * depend on one receiver's reports, which must not affect new entries. Not thread-safe.
 */
final class CatchUp {

  /** Other senders get this much extra time, because each rereads its log at its own pace. */
  static final long READ_GRACE_NANOS = 1_500_000_000L;

  private record Run(Frame frame, long stripe) {}

  private final SenderSetup setup;
  private final int receiver;
  private final Feedback feedback;
  private final Dispatcher newEntries;
  private final Consumer<Frame> vouching;

  /** The entries that were read and are not durable yet. Its size limit is the flow control. */
  private final SentLog buffer;

  /** The runs of the buffer that the dispatcher has not had room for. */
  private final ArrayDeque<Run> unassigned = new ArrayDeque<>();

  private final PathScheduler paths;
  private final Dispatcher dispatcher;
  private StripeCutter cutter;

  /** The buffer is refilled only when it is half empty, because each seek in the log is slow. */
  private boolean filling = true;

  private long readBytes = EntryCodec.OVERHEAD_BYTES;
  private long readEntries = 1;

  /**
   * @param vouching sends the receiver the digests of entries
   */
  CatchUp(
      SenderSetup setup,
      int receiver,
      Feedback all,
      Dispatcher newEntries,
      PathScheduler.Output output,
      Consumer<Frame> vouching) {
    this.setup = setup;
    this.receiver = receiver;
    this.feedback = new Feedback(all, receiver);
    this.vouching = vouching;
    this.newEntries = newEntries;
    long after = all.receiver(receiver).ack().held();
    this.buffer = new SentLog(setup.options(), after);
    this.cutter = setup.cutter(after);
    this.paths = new PathScheduler(setup, buffer, feedback, output, newEntries.paths());
    this.dispatcher = new Dispatcher(setup, READ_GRACE_NANOS, feedback, paths);
  }

  /** Returns whether the receiver now lacks entries before the buffer, as after a restart. */
  boolean isRolledBack() {
    return ack().held() < buffer.first() - 1;
  }

  /** Acts on an acknowledgment of the receiver. */
  void onAck(long nowNanos) {
    long durable = ack().durable();
    if (durable > buffer.offered()) {
      buffer.skipTo(durable);
      cutter = setup.cutter(durable);
    }
    buffer.release(durable, Long.MAX_VALUE, run -> {});
    while (!unassigned.isEmpty() && unassigned.peek().frame().last() <= durable) {
      unassigned.poll();
    }
    dispatcher.onAck(receiver, /* backlog= */ false, nowNanos);
  }

  private Ack ack() {
    return feedback.receiver(receiver).ack();
  }

  /** Returns the next entry to read. */
  long next() {
    return buffer.offered() + 1;
  }

  /** Returns whether to read more into a buffer of the given size. */
  boolean hasRoom(long limitBytes) {
    return bytes() <= (filling ? limitBytes : limitBytes / 2);
  }

  /** Appends the entries from {@link #next} on to a buffer of the given size. */
  void append(Frame frame, long limitBytes, long nowNanos) {
    readBytes += frame.sizeBytes();
    readEntries += frame.count();
    vouching.accept(frame);
    cutter.cut(
        frame,
        (run, stripe) -> {
          buffer.append(run, nowNanos);
          unassigned.add(new Run(run, stripe));
        });
    filling = bytes() <= limitBytes;
  }

  void onDisconnected(int path, long nowNanos) {
    paths.onDisconnected(path, nowNanos);
  }

  /** Checks the deadlines, and sends what the paths have room for. */
  void tick(long nowNanos) {
    dispatcher.avoidDeadSendersOf(newEntries);
    dispatcher.tick(/* backlog= */ false, nowNanos);
    while (!unassigned.isEmpty() && !paths.isFull()) {
      Run run = unassigned.poll();
      dispatcher.onOffered(run.frame(), run.stripe(), nowNanos);
    }
  }

  long deadlineNanos() {
    return dispatcher.deadlineNanos();
  }

  /** Returns the size of the buffered entries. */
  long bytes() {
    return buffer.unquackedBytes();
  }

  /** Returns whether the receiver has acknowledged any piece. */
  boolean hasDelivered() {
    return paths.estimator().deliveredBytes() > 0;
  }

  long inFlightBytes() {
    return paths.inFlightBytes();
  }

  /** Returns the average size of the entries that were read. */
  long entryBytes() {
    return readBytes / readEntries;
  }
}
