package io.picsou.rsm.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy that delays data by a random time. Each connection keeps its order, but requests on
 * different connections overtake each other. A request that is in flight still arrives after its
 * client has disconnected. Thread-safe.
 */
public final class DelayingProxy implements AutoCloseable {
  /** How long a connection stays open after its last data, so that the peer can process it. */
  private static final long LINGER_MILLIS = 300;

  private static final int MAX_QUEUED_CHUNKS = 1_000;

  private final ServerSocket server;
  private final int targetPort;
  private final int minMillis;
  private final int maxMillis;
  private final Random random;
  private final Set<Direction> requestStreams = ConcurrentHashMap.newKeySet();

  /** Empty data stands for the end of the stream. */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals.
  private record Chunk(long dueNanos, byte[] data) {}

  /**
   * Starts a proxy to a local port, which delays each direction by a time between the two limits.
   */
  public DelayingProxy(int targetPort, int minMillis, int maxMillis, long seed) {
    this.targetPort = targetPort;
    this.minMillis = minMillis;
    this.maxMillis = maxMillis;
    this.random = new Random(seed);
    try {
      this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    startDaemon(this::accept);
  }

  public int port() {
    return server.getLocalPort();
  }

  /** Holds back the requests of all existing connections. New connections are not affected. */
  public void holdRequests(long millis) {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    requestStreams.forEach(each -> each.heldUntilNanos = until);
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        connect(server.accept());
      } catch (IOException closedOrRefused) {
        // Either the proxy is closed, or the target is down and the client was disconnected.
      }
    }
  }

  private void connect(Socket client) throws IOException {
    Socket target;
    try {
      target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
    } catch (IOException refused) {
      client.close();
      throw refused;
    }
    client.setTcpNoDelay(true);
    target.setTcpNoDelay(true);
    Direction requests = new Direction(client, target);
    requestStreams.add(requests);
    requests.start();
    new Direction(target, client).start();
  }

  /** One direction of a connection. It closes its destination when its origin has ended. */
  private final class Direction {
    private final Socket from;
    private final Socket to;
    private final BlockingQueue<Chunk> queue = new LinkedBlockingQueue<>(MAX_QUEUED_CHUNKS);
    private volatile long heldUntilNanos = System.nanoTime();

    Direction(Socket from, Socket to) {
      this.from = from;
      this.to = to;
    }

    void start() {
      startDaemon(this::receive);
      startDaemon(this::deliver);
    }

    private void receive() throws InterruptedException {
      byte[] buffer = new byte[64 << 10];
      try {
        InputStream in = from.getInputStream();
        for (int n = in.read(buffer); n > 0; n = in.read(buffer)) {
          enqueue(Arrays.copyOf(buffer, n));
        }
      } catch (IOException reset) {
        // A reset ends the stream too.
      }
      enqueue(new byte[0]);
    }

    private void enqueue(byte[] data) throws InterruptedException {
      long delay = TimeUnit.MILLISECONDS.toNanos(random.nextInt(minMillis, maxMillis + 1));
      queue.put(new Chunk(System.nanoTime() + delay, data));
    }

    private void deliver() throws InterruptedException, IOException {
      for (Chunk chunk = queue.take(); chunk.data().length > 0; chunk = queue.take()) {
        TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
        TimeUnit.NANOSECONDS.sleep(heldUntilNanos - System.nanoTime());
        try {
          to.getOutputStream().write(chunk.data());
        } catch (IOException gone) {
          // The rest is discarded. The opposite direction still has to deliver its own data.
        }
      }
      Thread.sleep(LINGER_MILLIS);
      requestStreams.remove(this);
      to.close();
    }
  }

  private interface Task {
    void run() throws InterruptedException, IOException;
  }

  private static void startDaemon(Task task) {
    Runnable runnable =
        () -> {
          try {
            task.run();
          } catch (InterruptedException | IOException e) {
            throw new IllegalStateException(e);
          }
        };
    Thread thread = new Thread(runnable, "delaying-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Stops accepting connections. Each existing one ends when its client or its target closes it.
   */
  @Override
  public void close() {
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
