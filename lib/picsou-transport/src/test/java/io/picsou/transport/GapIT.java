package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Replicates a log that jumps to a snapshot. One sender has a larger gap than the others, and one
 * receiver starts late.
 */
@Tag("slow")
@Timeout(120)
class GapIT {
  private static final Duration STEP = Duration.ofMillis(20);
  private static final long END = 1_000;
  private static final long START = 1_766_000_000_000_000L;
  private static final int ENTRIES_AFTER_START = 500;

  private final Link link = Loopback.link("gap", 3, 3);

  /** During the grace period, receivers would queue all entries for the one that starts late. */
  private final EndpointOptions options =
      Loopback.options(Duration.ofSeconds(1)).withLink(smallRetention());

  private final List<SenderEndpoint> senders = new ArrayList<>();
  private final List<ReceiverEndpoint> receivers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  /** The oldest entry that the senders' logs still have. */
  private volatile long oldest = 1;

  @AfterEach
  void close() throws InterruptedException {
    closed = true;
    senders.forEach(SenderEndpoint::close);
    receivers.forEach(ReceiverEndpoint::close);
    for (Thread thread : threads) {
      thread.join(5_000);
    }
  }

  @Test
  void allReceiversAgreeFromTheSnapshotOn() {
    List<Long> first = receive(0);
    List<Long> second = receive(1);
    send(0, END);
    send(1, END / 2);
    send(2, END);
    awaitEnd(first);
    awaitEnd(second);
    oldest = END - 10;
    List<Long> late = receive(2);
    awaitEnd(late);

    List<Long> all = new ArrayList<>(range(1, END));
    all.addAll(range(START, START + ENTRIES_AFTER_START));
    assertThat(first).isEqualTo(all);
    assertThat(second).isEqualTo(all);
    assertThat(late).isEqualTo(range(START, START + ENTRIES_AFTER_START));
  }

  private static LinkOptions smallRetention() {
    LinkOptions usual = LinkOptions.defaults();
    return new LinkOptions(
        16,
        usual.stripeBytes(),
        usual.phi(),
        usual.acks(),
        usual.sendWindowBytes(),
        usual.receiveWindowBytes(),
        1_000,
        usual.ackInterval(),
        usual.minReorderWindow(),
        usual.maxReorderWindow());
  }

  private void awaitEnd(List<Long> delivered) {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !delivered.isEmpty() && last(delivered) == START + ENTRIES_AFTER_START);
  }

  private static long last(List<Long> delivered) {
    return delivered.get(delivered.size() - 1);
  }

  /**
   * Starts a sender whose log lacks the entries between {@code end} and the start of the snapshot.
   */
  private void send(int replica, long end) {
    SenderProtocol core = options.strategy().sender(link, replica, options.link(), 0);
    SenderEndpoint sender =
        SenderEndpoint.open(
            link, replica, options, AcceleratedClock.of(SenderProtocol.class, core));
    senders.add(sender);
    start(() -> {
      for (long next = 1; !closed; ) {
        if (next > START + ENTRIES_AFTER_START) {
          Thread.sleep(STEP.toMillis());
        } else if (sender.offer(entry(next), STEP)) {
          next = next == end ? START : next + 1;
        }
        supplyHistory(sender, end);
      }
    });
  }

  private void supplyHistory(SenderEndpoint sender, long end) throws InterruptedException {
    long wanted = sender.historyWanted();
    if (wanted == 0) {
      return;
    }
    if (wanted < oldest || (wanted > end && wanted < START)) {
      sender.historyGone(wanted, START);
    } else {
      sender.history(entry(wanted));
    }
  }

  private List<Long> receive(int replica) {
    ReceiverProtocol core = options.strategy().receiver(link, replica, options.link(), 0);
    ReceiverEndpoint receiver =
        ReceiverEndpoint.open(
            link, replica, options, AcceleratedClock.of(ReceiverProtocol.class, core));
    receivers.add(receiver);
    List<Long> delivered = Collections.synchronizedList(new ArrayList<>());
    start(() -> {
      while (!closed) {
        Frame run = receiver.poll(STEP);
        if (run != null) {
          delivered.addAll(range(run.first(), run.last()));
          receiver.durable(run.last());
        }
      }
    });
    return delivered;
  }

  private static Frame entry(long sequence) {
    List<Header> headers = sequence == START ? List.of(new Header(Entry.START, null)) : List.of();
    return Frame.of(List.of(new Entry(sequence, null, new byte[100], headers)));
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  /** An application thread, which ends when its endpoint is closed. */
  private interface Job {
    void run() throws InterruptedException;
  }

  private void start(Job job) {
    Thread thread =
        new Thread(() -> {
          try {
            job.run();
          } catch (IllegalStateException e) {
            if (!closed) {
              throw e;
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    threads.add(thread);
    thread.start();
  }
}
