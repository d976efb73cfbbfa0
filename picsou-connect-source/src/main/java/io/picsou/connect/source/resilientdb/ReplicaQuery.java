package io.picsou.connect.source.resilientdb;

import com.google.common.collect.Comparators;
import io.picsou.common.HostPort;
import io.picsou.common.Timer;
import io.picsou.core.entry.EntryCodec;
import io.picsou.rsm.RsmException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Queries a replica of release 1.11 or older for its batches. Each request has its own connection
 * and a deadline. Newer releases respond to the same query with proposals that may never commit, or
 * crash.
 */
final class ReplicaQuery implements BatchSource {
  /**
   * A replica stops sending to a slow reader, so the query size is reduced when a response exceeds
   * this.
   */
  private static final int LARGE_ANSWER = 4 << 20;

  /** The largest response that is accepted. Two entries of the maximum size always fit. */
  private static final long MAX_ANSWER = 2L * EntryCodec.MAX_ENTRY_BYTES + (1 << 20);

  /** A response without new batches that exceeds this is not fetched again with every poll. */
  private static final int LARGE_REPEAT = 16 << 10;

  /** The search for the end of a gap tries each distance up to this one, and then doubles it. */
  private static final int NEAR_GAP = 32;

  private static final int FAR_GAP = 1 << 20;

  /** How many no-ops in a row the search for the oldest batch passes. */
  private static final int MAX_NO_OPS = 64;

  private final HostPort replica;
  private final Duration timeout;
  private final int maxBatches;
  private final Timer nextSearch;

  /** How long a batch must be missing before a search, so that a busy cluster causes none. */
  private final Duration searchDelay;

  private int batchesPerQuery;

  /** The last response, if it was large and had no new batch. Otherwise it is empty. */
  private List<CommittedBatch> repeat = List.of();

  private final Timer repeatTime = Timer.expired(Duration.ofSeconds(1));

  /** The missing batch, and the later batch that the last search for it found. */
  private long searched;

  private long found;
  private volatile Socket open;
  private volatile boolean closed;

  /**
   * @param searchInterval the minimum time between two searches for the end of a gap
   */
  ReplicaQuery(HostPort replica, Duration timeout, int maxBatches, Duration searchInterval) {
    this.replica = replica;
    this.timeout = timeout;
    this.maxBatches = maxBatches;
    this.nextSearch = Timer.expired(searchInterval);
    this.searchDelay = Comparators.min(searchInterval, Duration.ofSeconds(1));
    this.batchesPerQuery = maxBatches;
  }

  /** One process answers a query, so the batches of one response belong to one history. */
  @Override
  public List<CommittedBatch> from(long start, long next) throws IOException {
    if (!repeat.isEmpty() && !repeatTime.isExpired() && batch(next) == null) {
      return repeat;
    }
    repeat = List.of();
    byte[] answer = send(RequestMessage.query(start, next + batchesPerQuery - 1));
    while (answer == null && batchesPerQuery > 1) {
      batchesPerQuery /= 2;
      answer = send(RequestMessage.query(start, next + batchesPerQuery - 1));
    }
    List<CommittedBatch> run = parse(answer, start);
    batchesPerQuery =
        answer.length > LARGE_ANSWER
            ? Math.max(1, batchesPerQuery / 2)
            : Math.min(maxBatches, 2 * batchesPerQuery);
    if (start + run.size() == next && answer.length > LARGE_REPEAT) {
      repeat = run;
      repeatTime.reset();
    }
    return run;
  }

  @Override
  public BatchId oldestFrom(long sequence) throws IOException {
    for (long each = sequence; each <= sequence + MAX_NO_OPS; each++) {
      CommittedBatch batch = batch(each);
      if (batch == null || !batch.id().isNoOp()) {
        return batch == null ? null : batch.id();
      }
    }
    return null;
  }

  /** A response ends at the first missing batch, so later batches are probed one by one. */
  @Override
  public long laterThan(long missing) throws IOException {
    if (missing != searched) {
      searched = missing;
      found = 0;
      nextSearch.reset(Comparators.max(nextSearch.remaining(), searchDelay));
    } else if (nextSearch.isExpired()) {
      found = search(missing);
      nextSearch.reset();
    }
    return found;
  }

  private long search(long missing) throws IOException {
    for (int gap = 1; gap <= FAR_GAP; gap = gap < NEAR_GAP ? gap + 1 : 2 * gap) {
      if (batch(missing + gap) != null) {
        return missing + gap;
      }
    }
    return 0;
  }

  private CommittedBatch batch(long sequence) throws IOException {
    List<CommittedBatch> run = parse(send(RequestMessage.query(sequence, sequence)), sequence);
    return run.isEmpty() ? null : run.get(0);
  }

  /**
   * Parses a response. None of it is used if its numbering is wrong, because release 1.12 responds
   * with every message about a sequence number, including proposals that never commit.
   *
   * @param answer null if the response was too large
   */
  private List<CommittedBatch> parse(byte[] answer, long start) throws IOException {
    if (answer == null) {
      throw RsmException.fatal(
          "%s answers with more than %s bytes for batch %s. Check that %s names a replica."
              .formatted(this, MAX_ANSWER, start, ResilientDbConfig.ENDPOINT));
    }
    List<CommittedBatch> run = RequestMessage.answer(answer);
    for (int i = 0; i < run.size(); i++) {
      if (run.get(i).sequence() != start + i) {
        throw RsmException.fatal(
            ("%s returned a wrong batch %s: it has the number %s. If the replica runs release"
                    + " 1.12 or later, set %s=log. Otherwise repair the replica.")
                .formatted(this, start + i, run.get(i).sequence(), ResilientDbConfig.SOURCE));
      }
    }
    return run;
  }

  /** Sends one request on a new connection. Returns the response, or null if it is too large. */
  private byte[] send(byte[] request) throws IOException {
    Timer deadline = Timer.start(timeout);
    try (Socket socket = new Socket()) {
      open = socket;
      if (closed) {
        throw new IOException("closed");
      }
      socket.connect(
          new InetSocketAddress(replica.host(), replica.port()), remainingMillis(deadline));
      OutputStream out = socket.getOutputStream();
      ByteBuffer length = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      out.write(length.putLong(request.length).array());
      out.write(request);
      out.flush();
      long size = length.clear().put(read(socket, Long.BYTES, deadline)).flip().getLong();
      if (size < 0) {
        throw new IOException("an answer with a length of " + size + "; this is not a replica");
      }
      return size > MAX_ANSWER ? null : read(socket, (int) size, deadline);
    }
  }

  /**
   * Reads a number of bytes. The buffer grows with the bytes received, because the announced length
   * may be wrong.
   */
  private static byte[] read(Socket socket, int size, Timer deadline) throws IOException {
    InputStream in = socket.getInputStream();
    byte[] bytes = new byte[Math.min(size, 1 << 16)];
    for (int at = 0; at < size; ) {
      if (at == bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.min(size, 2 * bytes.length));
      }
      socket.setSoTimeout(remainingMillis(deadline));
      int got = in.read(bytes, at, bytes.length - at);
      if (got < 0) {
        throw new EOFException("the answer was cut short after " + at + " of " + size + " bytes");
      }
      at += got;
    }
    return bytes;
  }

  private static int remainingMillis(Timer deadline) throws SocketTimeoutException {
    long millis = deadline.remaining().toMillis();
    if (millis <= 0) {
      throw new SocketTimeoutException("no answer in time");
    }
    return (int) Math.min(millis, Integer.MAX_VALUE);
  }

  @Override
  public void close() {
    closed = true;
    Socket socket = open;
    if (socket != null) {
      try {
        socket.close();
      } catch (IOException e) {
        // The socket is being discarded anyway.
      }
    }
  }

  @Override
  public String toString() {
    return "ResilientDB replica " + replica;
  }
}
