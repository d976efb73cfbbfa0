package io.picsou.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/**
 * A TCP proxy on the loopback interface, which counts bytes and injects network faults. Requests
 * are the bytes from a client to its server, and responses are those in the other direction.
 * Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // Sockets have only an identity.
public final class TcpProxy implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int CHUNK_BYTES = 16 << 10;
  private static final int MAX_DELAYED_CHUNKS = 4_000;

  /** How long a delayed connection stays open after its last data, so the peer can process it. */
  private static final long LINGER_MILLIS = 300;

  private final ServerSocket listener;
  private final Route route;
  private final Random random;
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicLong responseBytes = new AtomicLong();
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong cuts = new AtomicLong();
  private volatile Delay delay = Delay.NONE;
  private volatile int cutAfterBytes;
  private volatile int requestBytesPerSecond;
  private volatile boolean blocked;

  /** Selects the server's port for a new connection, and leaves all requests in the stream. */
  private interface Route {
    int port(BufferedInputStream requests) throws IOException;
  }

  private record Delay(int minMillis, int maxMillis) {
    static final Delay NONE = new Delay(0, 0);
  }

  /** Empty data stands for the end of the stream. */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals.
  private record Chunk(long dueNanos, byte[] data) {}

  private TcpProxy(Route route, long seed) {
    this.route = route;
    this.random = new Random(seed);
    try {
      listener = new ServerSocket(0, 50, InetAddress.getByName(HOST));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(this::accept);
  }

  /** Starts a proxy to a local port. */
  public static TcpProxy to(int port) {
    return to(port, 0);
  }

  /** Starts a proxy to a local port, with a seed for its random cuts and delays. */
  public static TcpProxy to(int port, long seed) {
    return new TcpProxy(requests -> port, seed);
  }

  /**
   * Starts a load balancer.
   *
   * @param route returns the server's port, given the first bytes of a connection as Latin-1 text
   */
  public static TcpProxy routing(ToIntFunction<String> route) {
    return new TcpProxy(
        requests -> {
          byte[] first = new byte[CHUNK_BYTES];
          requests.mark(first.length);
          int length = Math.max(0, requests.read(first));
          requests.reset();
          return route.applyAsInt(new String(first, 0, length, ISO_8859_1));
        },
        0);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** The URL to use instead of the server's. */
  public String endpoint() {
    return "http://" + HOST + ":" + port();
  }

  /**
   * Delays each direction of new connections by a random time between the two limits. A connection
   * keeps its order, but requests on different connections overtake each other. A request that is
   * in flight still arrives after its client has disconnected.
   */
  public TcpProxy withDelay(int minMillis, int maxMillis) {
    delay = new Delay(minMillis, maxMillis);
    return this;
  }

  /** Holds back the requests of the existing connections that have a delay. */
  public void holdRequests(long millis) {
    long until = System.nanoTime() + MILLISECONDS.toNanos(millis);
    open.forEach(connection -> connection.heldUntilNanos = until);
  }

  /** Limits the rate of each connection's requests. 0 removes the limit. */
  public void limitRequests(int bytesPerSecond) {
    requestBytesPerSecond = bytesPerSecond;
  }

  /** Resets each new connection after at most this many bytes of responses. 0 disables that. */
  public void cutAfter(int bytes) {
    cutAfterBytes = bytes;
  }

  /** Resets every connection now. */
  public void cutAll() {
    open.forEach(Connection::cut);
  }

  /** Keeps the existing connections open, but discards their data from now on. */
  public void freezeAll() {
    open.forEach(connection -> connection.frozen = true);
  }

  /** While the proxy is blocked, it freezes every connection that has data, also a new one. */
  public void setBlocked(boolean blocked) {
    this.blocked = blocked;
  }

  public long requestBytes() {
    return requestBytes.get();
  }

  public long responseBytes() {
    return responseBytes.get();
  }

  /** How many connections have reached a server. */
  public long connections() {
    return connections.get();
  }

  /** How many connections the proxy has reset. */
  public long cuts() {
    return cuts.get();
  }

  /** Stops listening, and resets every connection. */
  @Override
  public void close() {
    Unchecked.run(listener::close);
    cutAll();
  }

  private void accept() throws IOException {
    while (true) {
      Connection connection = new Connection(listener.accept());
      open.add(connection);
      if (listener.isClosed()) {
        connection.cut();
      }
      start(connection::serve);
    }
  }

  private static void start(Unchecked.Action job) {
    Thread thread =
        new Thread(
            () -> {
              try {
                job.run();
              } catch (IOException | InterruptedException expected) {
                // A job ends when one of its sockets is closed.
              }
            },
            "tcp-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  /** A client's connection, and the matching connection to its server. */
  private final class Connection {
    private final Socket client;
    private final Socket server = new Socket();
    private final Delay ownDelay = delay;
    private final AtomicLong responseBudget = new AtomicLong(Long.MAX_VALUE);
    private volatile long heldUntilNanos = System.nanoTime();
    private volatile boolean frozen;

    Connection(Socket client) {
      this.client = client;
      int maxBytes = cutAfterBytes;
      if (maxBytes > 0) {
        responseBudget.set(1L + random.nextInt(maxBytes));
      }
    }

    void serve() throws IOException, InterruptedException {
      try (client;
          server) {
        BufferedInputStream requests = new BufferedInputStream(client.getInputStream());
        server.connect(new InetSocketAddress(HOST, route.port(requests)));
        connections.incrementAndGet();
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        start(() -> forward(server.getInputStream(), client));
        forward(requests, server);
      } finally {
        open.remove(this);
      }
    }

    /** Forwards one direction until its origin has ended, and then closes its destination. */
    private void forward(InputStream from, Socket to) throws IOException, InterruptedException {
      try (to) {
        if (ownDelay.equals(Delay.NONE)) {
          // Without a queue, a peer that does not read slows the other one down.
          for (byte[] data = read(from, to); data.length > 0; data = read(from, to)) {
            to.getOutputStream().write(data);
          }
        } else {
          BlockingQueue<Chunk> delayed = new ArrayBlockingQueue<>(MAX_DELAYED_CHUNKS);
          start(() -> enqueue(from, to, delayed));
          deliver(delayed, to);
        }
      }
    }

    private void enqueue(InputStream from, Socket to, BlockingQueue<Chunk> delayed)
        throws InterruptedException {
      byte[] data;
      do {
        data = read(from, to);
        int millis = random.nextInt(ownDelay.minMillis(), ownDelay.maxMillis() + 1);
        delayed.put(new Chunk(System.nanoTime() + MILLISECONDS.toNanos(millis), data));
      } while (data.length > 0);
    }

    private void deliver(BlockingQueue<Chunk> delayed, Socket to) throws InterruptedException {
      for (Chunk chunk = delayed.take(); chunk.data().length > 0; chunk = delayed.take()) {
        NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
        if (to == server) {
          NANOSECONDS.sleep(heldUntilNanos - System.nanoTime());
        }
        try {
          to.getOutputStream().write(chunk.data());
        } catch (IOException gone) {
          // The rest is discarded. The opposite direction still has to deliver its own data.
        }
      }
      Thread.sleep(LINGER_MILLIS);
    }

    /** Returns the next data that passes the faults, or no data at the end of the stream. */
    private byte[] read(InputStream from, Socket to) throws InterruptedException {
      int limit = to == server ? requestBytesPerSecond : 0;
      // A limited connection carries a small chunk every 10 ms.
      byte[] buffer = new byte[limit == 0 ? CHUNK_BYTES : Math.max(1, limit / 100)];
      int length;
      try {
        do {
          length = from.read(buffer);
          if (blocked) {
            frozen = true;
          }
        } while (length > 0 && frozen);
      } catch (IOException reset) {
        length = -1;
      }
      if (length < 0) {
        return new byte[0];
      }
      (to == server ? requestBytes : responseBytes).addAndGet(length);
      if (to == client && responseBudget.addAndGet(-length) < 0) {
        cut();
        return new byte[0];
      }
      if (limit > 0) {
        NANOSECONDS.sleep(SECONDS.toNanos(length) / limit);
      }
      return Arrays.copyOf(buffer, length);
    }

    void cut() {
      if (open.remove(this)) {
        cuts.incrementAndGet();
        reset(client);
        reset(server);
      }
    }

    private static void reset(Socket socket) {
      try (socket) {
        // With SO_LINGER 0, the peer sees a reset in the middle of whatever it was doing.
        socket.setSoLinger(true, 0);
      } catch (IOException closed) {
        // The connection has just ended by itself.
      }
    }
  }
}
