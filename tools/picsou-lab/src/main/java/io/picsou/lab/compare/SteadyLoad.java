package io.picsou.lab.compare;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Appends lines to the log at a fixed rate, and measures how long each takes to reach every copy.
 * The lines are those of the backlog, from its start. Not thread-safe.
 */
final class SteadyLoad implements AutoCloseable {
  /** A line that has not arrived yet, with the size of the log after it. */
  private record Pending(long end, long writtenNanos) {}

  /** The stripes of up to three senders have at most this many lines, and this many bytes. */
  private static final int STRIPES_LINES = 3 * 2048;

  private static final int STRIPES_BYTES = 4 << 20;

  private final SourceLog log;
  private final Copies copies;
  private final int perSecond;
  private final LineInput lines;
  private final OutputStream out;
  private long size;
  private long count;

  SteadyLoad(SourceLog log, Copies copies, int perSecond) throws IOException {
    this.log = log;
    this.copies = copies;
    this.perSecond = perSecond;
    // It reads the growing log, and so repeats a short backlog instead of reaching its end.
    this.lines = new LineInput(log.file());
    this.out = Files.newOutputStream(log.file(), APPEND);
    this.size = log.bytes();
  }

  /**
   * Returns a number of lines of which every sender has a share. Picsou's senders take turns in
   * stripes, so a slow load might not need a killed sender for many seconds.
   */
  long linesOfAllSenders() {
    return Math.min(STRIPES_LINES, 3 + STRIPES_BYTES * log.lines() / log.bytes());
  }

  /**
   * Writes for a time, waits until the lines have arrived, and returns their delays in ms.
   *
   * @param burst the number of lines that are written at once at the start
   */
  List<Double> run(long burst, Duration time) throws IOException, InterruptedException {
    long total = burst + time.toSeconds() * perSecond;
    long begin = System.nanoTime();
    Queue<Pending> pending = new ArrayDeque<>();
    List<Double> delays = new ArrayList<>();
    while (delays.size() < total) {
      long due = Math.min(total, burst + (long) ((System.nanoTime() - begin) / 1e9 * perSecond));
      append(Math.min(log.lines(), due - delays.size() - pending.size()), pending);
      long arrived = copies.poll();
      long now = System.nanoTime();
      while (!pending.isEmpty() && pending.element().end() <= arrived) {
        delays.add((now - pending.remove().writtenNanos()) / 1e6);
      }
    }
    return delays;
  }

  private void append(long number, Queue<Pending> pending) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    long now = System.nanoTime();
    for (long i = 0; i < number; i++) {
      byte[] line = lines.next();
      block.writeBytes(line);
      size += line.length;
      count++;
      pending.add(new Pending(size, now));
    }
    if (number > 0) {
      block.writeTo(out);
    }
  }

  /** Returns the number of lines that were appended. */
  long count() {
    return count;
  }

  @Override
  public void close() throws IOException {
    try (lines) {
      out.close();
    }
  }
}
