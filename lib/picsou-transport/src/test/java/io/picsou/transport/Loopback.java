package io.picsou.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Creates links on the loopback interface, and entries to send over them. */
public final class Loopback {
  /** How long a test waits for something that must happen. Only a failing test waits that long. */
  public static final Duration WAIT = Duration.ofSeconds(30);

  /**
   * Short backoffs, so that tests see reconnects soon, and long timeouts, so that a cold JVM on a
   * busy machine abandons no connection.
   */
  public static final ConnectionOptions CONNECTION = connection(WAIT);

  private Loopback() {}

  public static EndpointOptions options() {
    return EndpointOptions.defaults().withConnection(CONNECTION);
  }

  /**
   * Returns options for a test that waits for the connect timeout, or for the grace period of the
   * same length. A sender with a short timeout may connect more than once.
   */
  public static EndpointOptions options(Duration connectTimeout) {
    return options().withConnection(connection(connectTimeout));
  }

  private static ConnectionOptions connection(Duration connectTimeout) {
    return new ConnectionOptions(
        connectTimeout,
        Duration.ofSeconds(10),
        WAIT,
        Duration.ofMillis(20),
        Duration.ofMillis(200),
        1 << 20,
        ConnectionOptions.MIN_MESSAGE_BYTES,
        /* compression= */ true,
        0);
  }

  /** Waits up to {@link #WAIT}. Awaitility's default is too short for a busy machine. */
  public static ConditionFactory await() {
    return Awaitility.await().atMost(WAIT);
  }

  /** Waits until a sender has a connection to exactly this many receivers. */
  public static void awaitConnected(SenderEndpoint sender, long receivers) {
    await()
        .untilAsserted(() ->
            assertThat(sender.metrics().get(0).values())
                .as(sender::status)
                .containsEntry("PeersConnected", receivers));
  }

  /** A link with crash thresholds whose receivers have free ports of this machine. */
  public static Link link(String id, int senders, int receivers) {
    List<Replica> sending =
        IntStream.range(0, senders).mapToObj(i -> new Replica(i, "", 1)).toList();
    List<Integer> ports = LocalPorts.next(receivers);
    List<Replica> receiving =
        IntStream.range(0, receivers)
            .mapToObj(i -> new Replica(i, "localhost:" + ports.get(i), 1))
            .toList();
    return new Link(id, cluster("s", sending), cluster("r", receiving));
  }

  /** The link as senders see it if they reach its receivers at other ports. */
  public static Link via(Link link, int... ports) {
    List<Replica> receiving =
        IntStream.range(0, ports.length)
            .mapToObj(i -> new Replica(i, "localhost:" + ports[i], 1))
            .toList();
    return new Link(link.id(), link.sending(), cluster(link.receiving().id(), receiving));
  }

  private static Cluster cluster(String id, List<Replica> replicas) {
    return new Cluster(id, 0, replicas, Thresholds.crash(replicas.size()));
  }

  /** Entries whose payloads follow from their sequences, so that a receiver can check them. */
  public static Frame run(long first, long last, int payloadBytes) {
    return Frame.of(
        LongStream.rangeClosed(first, last)
            .mapToObj(sequence -> Entry.of(sequence, payload(sequence, payloadBytes)))
            .toList());
  }

  public static byte[] payload(long sequence, int bytes) {
    ByteBuffer payload = ByteBuffer.allocate(bytes);
    SplittableRandom random = new SplittableRandom(sequence);
    while (payload.remaining() >= Long.BYTES) {
      payload.putLong(random.nextLong());
    }
    return payload.array();
  }
}
