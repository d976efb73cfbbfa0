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
 * Asks a replica of release 1.11 or older for its batches. Each request has a connection of its
 * own, and a deadline. Newer releases answer the same request with proposals that may never commit,
 * or end.
 */
final class ReplicaQuery implements BatchSource {
  /** A replica stops sending to a reader that is slow, so answers are kept smaller than this. */
  private static final int LARGE_ANSWER = 4 << 20;

  /** The largest answer that is accepted: one entry of the largest size always fits. */
  private static final long MAX_ANSWER = EntryCodec.MAX_ENTRY_BYTES + 4096L;

  private final HostPort replica;
  private final Duration timeout;
  private final int most;
  private int wanted;
  private volatile Socket open;
  private volatile boolean closed;

  ReplicaQuery(HostPort replica, Duration timeout, int most) {
    this.replica = replica;
    this.timeout = timeout;
    this.most = most;
    this.wanted = most;
  }

  @Override
  public List<Batch> from(long sequence) throws IOException {
    byte[] answer = ask(Message.query(sequence, sequence + wanted - 1));
    while (answer == null) {
      if (wanted == 1) {
        throw RsmException.fatal(
            "%s answers with more than %d bytes for batch %d. Check that %s names a replica."
                .formatted(this, MAX_ANSWER, sequence, ResilientDbConfig.ENDPOINT));
      }
      wanted /= 2;
      answer = ask(Message.query(sequence, sequence + wanted - 1));
    }
    wanted = answer.length > LARGE_ANSWER ? Math.max(1, wanted / 2) : Math.min(most, 2 * wanted);
    return Message.answer(answer);
  }

  /** The batch may have come since it was asked for, so it is asked for once more. */
  @Override
  public boolean skips(long sequence) throws IOException {
    return !from(sequence + 1).isEmpty() && from(sequence).isEmpty();
  }

  /** Returns null if the answer is too large. */
  private byte[] ask(byte[] question) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try (Socket socket = new Socket()) {
      open = socket;
      if (closed) {
        throw new IOException("closed");
      }
      socket.connect(new InetSocketAddress(replica.host(), replica.port()), left(deadline));
      OutputStream out = socket.getOutputStream();
      ByteBuffer length = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      out.write(length.putLong(question.length).array());
      out.write(question);
      out.flush();
      long size = length.clear().put(read(socket, Long.BYTES, deadline)).flip().getLong();
      if (size < 0) {
        throw new IOException("an answer with a length of " + size + "; this is not a replica");
      }
      return size > MAX_ANSWER ? null : read(socket, (int) size, deadline);
    }
  }

  /** Memory grows with what has come, not with what the length promises. */
  private static byte[] read(Socket socket, int size, long deadline) throws IOException {
    InputStream in = socket.getInputStream();
    byte[] bytes = new byte[Math.min(size, 1 << 16)];
    for (int at = 0; at < size; ) {
      if (at == bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.min(size, 2 * bytes.length));
      }
      socket.setSoTimeout(left(deadline));
      int got = in.read(bytes, at, bytes.length - at);
      if (got < 0) {
        throw new EOFException("the answer was cut short after " + at + " of " + size + " bytes");
      }
      at += got;
    }
    return bytes;
  }

  private static int left(long deadline) throws SocketTimeoutException {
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
        // It is of no use any more.
      }
    }
  }

  @Override
  public String toString() {
    return "ResilientDB replica " + replica;
  }
}
