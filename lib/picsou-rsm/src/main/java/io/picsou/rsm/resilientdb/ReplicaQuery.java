package io.picsou.rsm.resilientdb;

import io.picsou.core.entry.EntryCodec;
import io.picsou.rsm.RsmException;
import io.picsou.transport.settings.HostPort;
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
import java.util.concurrent.TimeUnit;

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

  /** The largest response that is accepted. One entry of the maximum size always fits. */
  private static final long MAX_ANSWER = EntryCodec.MAX_ENTRY_BYTES + 4096L;

  private final HostPort replica;
  private final Duration timeout;
  private final int maxBatches;
  private int batchesPerQuery;
  private volatile Socket open;
  private volatile boolean closed;

  ReplicaQuery(HostPort replica, Duration timeout, int maxBatches) {
    this.replica = replica;
    this.timeout = timeout;
    this.maxBatches = maxBatches;
    this.batchesPerQuery = maxBatches;
  }

  @Override
  public List<Batch> from(long sequence) throws IOException {
    byte[] answer = send(Message.query(sequence, sequence + batchesPerQuery - 1));
    while (answer == null) {
      if (batchesPerQuery == 1) {
        throw RsmException.fatal(
            "%s answers with more than %d bytes for batch %d. Check that %s names a replica."
                .formatted(this, MAX_ANSWER, sequence, ResilientDbConfig.ENDPOINT));
      }
      batchesPerQuery /= 2;
      answer = send(Message.query(sequence, sequence + batchesPerQuery - 1));
    }
    batchesPerQuery =
        answer.length > LARGE_ANSWER
            ? Math.max(1, batchesPerQuery / 2)
            : Math.min(maxBatches, 2 * batchesPerQuery);
    return Message.answer(answer);
  }

  /**
   * Queries the batch again at the end, because it may have been committed since the last query.
   */
  @Override
  public boolean skips(long sequence) throws IOException {
    return !from(sequence + 1).isEmpty() && from(sequence).isEmpty();
  }

  /** Sends one request on a new connection. Returns the response, or null if it is too large. */
  private byte[] send(byte[] request) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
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
  private static byte[] read(Socket socket, int size, long deadline) throws IOException {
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

  private static int remainingMillis(long deadline) throws SocketTimeoutException {
    long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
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
