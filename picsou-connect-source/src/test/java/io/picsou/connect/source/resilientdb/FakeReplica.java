package io.picsou.connect.source.resilientdb;

import com.google.protobuf.CodedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A fake replica of release 1.11 or older. It answers one query per connection with the batches
 * that it has executed, up to the first missing one. Thread-safe.
 */
public final class FakeReplica implements AutoCloseable {
  private final ServerSocket server;
  private final NavigableMap<Long, CommittedBatch> executed = new TreeMap<>();
  private boolean withHashes = true;
  private int cuts;
  private long largestRange;

  private FakeReplica(ServerSocket server) {
    this.server = server;
    Thread thread = new Thread(this::serve, "fake replica");
    thread.setDaemon(true);
    thread.start();
  }

  public static FakeReplica start() throws IOException {
    return new FakeReplica(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
  }

  /** Executes batches of {@link MadeBatches}, from one to another. */
  public void execute(long seed, int first, int last) {
    execute(MadeBatches.of(seed, last).subList(first - 1, last));
  }

  synchronized void execute(List<CommittedBatch> batches) {
    batches.forEach(batch -> executed.put(batch.sequence(), batch));
  }

  /** Starts again, with nothing in memory. */
  synchronized void restart() {
    executed.clear();
  }

  /** Replaces all batches between two queries. */
  synchronized void become(List<CommittedBatch> batches) {
    restart();
    execute(batches);
  }

  /** Answers as releases up to 1.7 do. */
  synchronized void omitHashes() {
    withHashes = false;
  }

  /** Executes a batch under another number than its own. */
  synchronized void misplace(long sequence, CommittedBatch batch) {
    executed.put(sequence, batch);
  }

  int port() {
    return server.getLocalPort();
  }

  /** Truncates the next responses. */
  public synchronized void cutShort(int times) {
    cuts = times;
  }

  synchronized long largestRange() {
    return largestRange;
  }

  public Map<String, String> settings() {
    return Map.of(
        "resilientdb.source", "query",
        "resilientdb.endpoint", "127.0.0.1:" + server.getLocalPort(),
        "resilientdb.poll.interval.ms", "5",
        "resilientdb.retry.backoff.ms", "5");
  }

  private void serve() {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        answer(client);
      } catch (IOException e) {
        // The client has gone, or this was closed.
      }
    }
  }

  private void answer(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    byte[] request = field(in.readNBytes((int) Long.reverseBytes(in.readLong())), 1);
    CodedInputStream range = CodedInputStream.newInstance(field(request, 2));
    range.readTag();
    long from = range.readUInt64();
    range.readTag();
    byte[] answer = MadeBatches.framed(answer(from, range.readUInt64()));
    client.getOutputStream().write(answer, 0, isCut() ? answer.length / 2 : answer.length);
  }

  private static byte[] field(byte[] message, int number) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(message);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag >>> 3 == number) {
        return in.readByteArray();
      }
      in.skipField(tag);
    }
    throw new IOException("no field " + number);
  }

  private synchronized boolean isCut() {
    return cuts > 0 && cuts-- > 0;
  }

  private synchronized byte[] answer(long from, long to) {
    largestRange = Math.max(largestRange, to - from + 1);
    List<CommittedBatch> found = new ArrayList<>();
    for (long next = from; next <= to && executed.containsKey(next); next++) {
      found.add(executed.get(next));
    }
    return MadeBatches.answer(found, withHashes);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
