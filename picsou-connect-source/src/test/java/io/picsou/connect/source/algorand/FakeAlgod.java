package io.picsou.connect.source.algorand;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fake Algorand node that serves blocks from memory. Its long poll is much shorter than a real
 * one. Thread-safe.
 */
public final class FakeAlgod implements AutoCloseable {
  public static final String TOKEN = "a".repeat(64);
  public static final String GENESIS = "4OHi4+Tl5ufo6err7O3u7/Dx8vP09fb3+Pn6+/z9/v8=";

  private static final int PART = 10;

  static {
    // Without it each answer takes 40 ms.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger busy = new AtomicInteger();
  private final AtomicInteger busiest = new AtomicInteger();
  private final Queue<Integer> refusals = new ConcurrentLinkedQueue<>();
  private List<byte[]> answers;
  private int last;
  private int oldest;
  private int firstHeldRound;
  private int heldRequests;
  private String catchpoint = "";
  private String genesis = GENESIS;
  private boolean follower;
  private long waitMillis = 200;
  private final AtomicInteger cuts = new AtomicInteger();

  private FakeAlgod(HttpServer server, List<byte[]> answers, int last) {
    this.server = server;
    this.answers = answers;
    this.last = last;
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  /**
   * Starts a node.
   *
   * @param answers the responses to block requests, by round
   * @param last the node's current round
   */
  public static FakeAlgod start(List<byte[]> answers, int last) throws IOException {
    return start(HttpServer.create(), answers, last);
  }

  static FakeAlgod start(HttpServer server, List<byte[]> answers, int last) throws IOException {
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    return new FakeAlgod(server, answers, last);
  }

  public int port() {
    return server.getAddress().getPort();
  }

  public String endpoint() {
    return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
  }

  /** Commits all rounds up to the given one. */
  public synchronized void moveTo(int round) {
    last = round;
    notifyAll();
  }

  /** Prunes the blocks before a round. */
  synchronized void deleteBelow(int round) {
    oldest = round;
  }

  /** Enters fast catchup, or leaves it if the label is empty. */
  synchronized void catchUpTo(String label) {
    catchpoint = label;
  }

  /** Belongs to another network from now on. */
  synchronized void become(String otherGenesis, List<byte[]> otherAnswers) {
    genesis = otherGenesis;
    answers = otherAnswers;
  }

  /** Holds long polls for a minute, as a real node does. */
  synchronized void waitInFull() {
    waitMillis = 60_000;
  }

  synchronized void follow() {
    follower = true;
  }

  /** Refuses the next requests for a block. */
  void refuse(int status, int times) {
    for (int i = 0; i < times; i++) {
      refusals.add(status);
    }
  }

  /** Truncates the next responses with blocks. */
  public void cutShort(int times) {
    cuts.set(times);
  }

  /** Returns the highest number of concurrent block requests. */
  int busiest() {
    return busiest.get();
  }

  /** Answers no request from a round on until that many are waiting, whatever the timing. */
  synchronized void holdBlocks(int firstRound, int requests) {
    firstHeldRound = firstRound;
    heldRequests = requests;
  }

  private synchronized void hold(int round) throws InterruptedException {
    busiest.accumulateAndGet(busy.incrementAndGet(), Math::max);
    while (round >= firstHeldRound && busiest.get() < heldRequests) {
      wait(PART);
    }
    busy.decrementAndGet();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (path.equals("/versions")) {
        send(exchange, 200, "{\"versions\":[\"v1\"],\"genesis_hash_b64\":\"" + genesis() + "\"}");
      } else if (!TOKEN.equals(exchange.getRequestHeaders().getFirst("X-Algo-API-Token"))) {
        send(exchange, 401, "{\"message\":\"Invalid API Token\"}\n");
      } else if (path.startsWith("/v2/blocks/")) {
        int round = Integer.parseInt(path.substring("/v2/blocks/".length()));
        hold(round);
        sendBlock(exchange, round);
      } else {
        sendStatus(exchange, path);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized String genesis() {
    return genesis;
  }

  private void sendBlock(HttpExchange exchange, int round) throws IOException {
    Integer refusal = refusals.poll();
    byte[] block;
    synchronized (this) {
      block = round <= last && round >= oldest ? answers.get(round) : null;
    }
    if (refusal != null) {
      send(exchange, refusal, "");
    } else if (!catchpoint().isEmpty()) {
      send(exchange, 503, "{\"message\":\"operation not available during catchup\"}\n");
    } else if (block == null) {
      send(exchange, 404, "{\"message\":\"failed to retrieve information from the ledger\"}\n");
    } else if (cuts.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      exchange.sendResponseHeaders(200, block.length);
      exchange.getResponseBody().write(block, 0, block.length / 2);
    } else {
      exchange.getResponseHeaders().add("Content-Type", "application/msgpack");
      exchange.sendResponseHeaders(200, block.length);
      exchange.getResponseBody().write(block);
    }
  }

  private synchronized String catchpoint() {
    return catchpoint;
  }

  private void sendStatus(HttpExchange exchange, String path)
      throws IOException, InterruptedException {
    String wait = "/v2/status/wait-for-block-after/";
    if (path.startsWith(wait)) {
      if (!catchpoint().isEmpty()) {
        send(exchange, 503, "{\"message\":\"operation not available during catchup\"}\n");
        return;
      }
      await(Integer.parseInt(path.substring(wait.length())));
    } else if (path.equals("/v2/ledger/sync")) {
      send(exchange, isFollower() ? 200 : 404, isFollower() ? "{\"round\":7}" : "{}");
      return;
    }
    send(exchange, 200, status());
  }

  private synchronized boolean isFollower() {
    return follower;
  }

  private synchronized String status() {
    return "{\"catchpoint\":\"%s\",\"last-round\":%s,\"stopped-at-unsupported-round\":false}\n"
        .formatted(catchpoint, last);
  }

  private synchronized void await(int round) throws InterruptedException {
    long deadline = System.nanoTime() + waitMillis * 1_000_000L;
    while (last <= round && System.nanoTime() < deadline) {
      wait(PART);
    }
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
  }

  /** Returns the settings with which a reader connects to this node. */
  public Map<String, String> settings() {
    return Map.of(
        "algorand.endpoint",
        endpoint(),
        "algorand.token",
        TOKEN,
        "algorand.retry.backoff.ms",
        "10",
        "algorand.retry.backoff.max.ms",
        "20");
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
