package io.picsou.transport.peer;

import io.picsou.core.entry.Frame;
import io.picsou.core.pace.BatchLimit;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Messages;
import io.picsou.transport.BatchOptions;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.AckEncoder;
import io.picsou.transport.codec.BatchCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The send queue of one peer. Only the driver thread may use it.
 *
 * <p>Messages with entries are bounded in bytes. If one fits neither the peer's guaranteed capacity
 * nor the shared {@link OutboxPool}, it is dropped and counted, and the protocol repairs it like
 * any other loss. Of acknowledgments and probes, only the latest is kept. All control messages are
 * sent before entries, so that a backlog of entries cannot delay them.
 */
final class Outbox {
  /**
   * The maximum number of queued fetch and view messages. The protocol repeats those that it still
   * needs.
   */
  static final int MAX_REQUESTS = 64;

  /**
   * The maximum number of queued vouches and doubts. It is higher, because they are as frequent as
   * entries.
   */
  static final int MAX_VOUCHES = 1 << 10;

  /** Queued slices may keep blocks of this multiple of the guaranteed capacity alive. */
  static final int SHARED_MEMORY_FACTOR = 2;

  private final BatchOptions options;
  private final BatchLimit batchLimit;
  private final OutboxPool pool;
  private final AckEncoder acks;
  private final ArrayDeque<Message> entries = new ArrayDeque<>();
  private final ArrayDeque<Message> requests = new ArrayDeque<>();
  private final ArrayDeque<Message> vouches = new ArrayDeque<>();
  private Message.Acknowledge acknowledge;
  private Message.Probe probe;
  private Epochs epochs = new Epochs(0, 0);
  private long entryBytes;
  private long dropped;

  /** The size of the blocks of all frames that were added since the queue was empty. */
  private long sharedBytes;

  Outbox(BatchOptions options, OutboxPool pool, AckEncoder acks) {
    this.options = options;
    this.batchLimit = new BatchLimit(options.batchBytes());
    this.pool = pool;
    this.acks = acks;
  }

  /**
   * Queues a message. A batch carries one pair of epochs, so a change of epochs discards all queued
   * messages.
   */
  void add(Envelope envelope) {
    if (!envelope.epochs().equals(epochs)) {
      clear();
      epochs = envelope.epochs();
    }
    Message message = envelope.message();
    if (message instanceof Message.Acknowledge latest) {
      acknowledge = latest;
    } else if (message instanceof Message.Probe latest) {
      probe = latest;
    } else if (message instanceof Message.Fetch || message instanceof Message.View) {
      add(message, requests, MAX_REQUESTS);
    } else if (message instanceof Message.Vouch || message instanceof Message.Doubt) {
      add(message, vouches, MAX_VOUCHES);
    } else {
      addEntries(message);
    }
  }

  /**
   * Removes and encodes the next batch: all control messages, then entries up to the batch limit.
   * One message with entries always fits.
   */
  Wire.Batch next(long nowNanos) {
    List<Message> messages = new ArrayList<>();
    if (acknowledge != null) {
      messages.add(acknowledge);
    }
    if (probe != null) {
      messages.add(probe);
    }
    acknowledge = null;
    probe = null;
    messages.addAll(requests);
    requests.clear();
    messages.addAll(vouches);
    vouches.clear();
    takeEntries(messages, batchLimit.bytes(nowNanos));
    return BatchCodec.encode(epochs, messages, acks);
  }

  /** Records that the connection has taken a batch, which lets later ones grow. */
  void onSent(int plainBytes, int wireBytes, long nowNanos) {
    batchLimit.onSent(plainBytes, wireBytes, nowNanos);
  }

  /** Returns whether more than half of the guaranteed capacity is in use. */
  boolean congested() {
    return entryBytes > options.queueBytes() / 2;
  }

  boolean isEmpty() {
    boolean requested = !requests.isEmpty() || !vouches.isEmpty();
    return entries.isEmpty() && !requested && acknowledge == null && probe == null;
  }

  /** Returns how many messages with entries were dropped so far. */
  long dropped() {
    return dropped;
  }

  /** Returns the guaranteed capacity. */
  long capacityBytes() {
    return options.queueBytes();
  }

  /** Returns the size of the queued entries. */
  long entryBytes() {
    return entryBytes;
  }

  /** Discards all messages, without counting them as dropped. */
  void clear() {
    entries.clear();
    requests.clear();
    vouches.clear();
    acknowledge = null;
    probe = null;
    pool.use(-entryBytes);
    entryBytes = 0;
  }

  /** Discards the queued vouches and doubts, for a peer that does not take part in vouching. */
  void discardVouches() {
    vouches.clear();
  }

  private static void add(Message message, ArrayDeque<Message> queue, int limit) {
    if (queue.size() < limit) {
      queue.add(message);
    }
  }

  private void addEntries(Message message) {
    int bytes = BatchCodec.wireBytes(message);
    if (!entries.isEmpty() && entryBytes + bytes > options.queueBytes() && !pool.fits(bytes)) {
      dropped++;
      return;
    }
    entries.add(mayShareMemory(Messages.frame(message)) ? message : Messages.trimmed(message));
    entryBytes += bytes;
    pool.use(bytes);
  }

  /**
   * Counts the memory that a frame keeps alive, and returns whether the queue has room for that. A
   * frame is usually a slice of a larger block. A fast connection takes it at once, without a copy.
   * A peer that stops reading must not keep a whole block alive for each entry that it requests.
   */
  private boolean mayShareMemory(Frame frame) {
    if (entries.isEmpty()) {
      sharedBytes = frame.backingBytes();
    } else if (!frame.sharesMemoryWith(Messages.frame(entries.peekLast()))) {
      sharedBytes += frame.backingBytes();
    }
    return sharedBytes <= SHARED_MEMORY_FACTOR * options.queueBytes();
  }

  private void takeEntries(List<Message> messages, int maxBytes) {
    long bytes = 0;
    while (!entries.isEmpty()) {
      int next = BatchCodec.wireBytes(entries.peek());
      if (bytes > 0 && bytes + next > maxBytes) {
        return;
      }
      messages.add(entries.poll());
      bytes += next;
      entryBytes -= next;
      pool.use(-next);
    }
  }
}
