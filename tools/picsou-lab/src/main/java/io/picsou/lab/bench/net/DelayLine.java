package io.picsou.lab.bench.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that delays Ethernet frames between two network devices, in both directions and in
 * order. It replaces netem on kernels that lack it, and wherever packets are to be lost. It is
 * invisible to the hosts, whose TCP sees the longer round trip.
 *
 * <p>The devices are {@code macvtap} files, on which one read or write transfers one frame. Each
 * frame starts with a virtio header that lists the offloaded work, such as checksums and
 * segmentation. The header is forwarded unchanged, so a frame may hold up to 64 KiB of segments.
 */
final class DelayLine {
  /**
   * The writer sleeps at least this long, or 2% of a short delay, so that a fast line does not wake
   * it for every frame.
   */
  private static final long MIN_SLEEP_NANOS = 500_000;

  private static volatile double lossPercent;

  private final FileChannel in;
  private final PacketLoss out;
  private final long delayNanos;
  private final EthernetQueue queue;
  private final Thread writer;

  /** Only a writer without any frame needs to be woken by the next one. */
  private volatile boolean idle;

  private DelayLine(FileChannel in, FileChannel out, long delayNanos, int capacityBytes) {
    this.in = in;
    this.out = new PacketLoss(out, () -> ThreadLocalRandom.current().nextDouble(100) < lossPercent);
    this.delayNanos = delayNanos;
    this.queue = new EthernetQueue(capacityBytes);
    this.writer = new Thread(() -> orHalt(this::write), "delay-writer");
  }

  /**
   * Forwards frames until standard input is closed, which happens when the parent process exits.
   * Each line of input sets the percentage of packets to lose.
   *
   * @param arguments the two device files, the one-way delay in nanoseconds, and the buffer size in
   *     bytes for each direction
   */
  public static void main(String[] arguments) throws IOException {
    long delayNanos = Long.parseLong(arguments[2]);
    int capacityBytes = Integer.parseInt(arguments[3]);
    try (RandomAccessFile near = new RandomAccessFile(arguments[0], "rw");
        RandomAccessFile far = new RandomAccessFile(arguments[1], "rw")) {
      start(near, far, delayNanos, capacityBytes);
      start(far, near, delayNanos, capacityBytes);
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      System.out.println(JavaProcess.READY);
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        lossPercent = Double.parseDouble(line);
      }
    }
    Runtime.getRuntime()
        .halt(0); // The reader threads are blocked, and would prevent a normal exit.
  }

  /**
   * Starts one direction. It opens its own channels, because a blocked read on a shared channel
   * would also block writes.
   */
  @SuppressWarnings("resource") // The channels are closed with their files.
  private static void start(
      RandomAccessFile from, RandomAccessFile to, long delayNanos, int capacityBytes)
      throws IOException {
    FileChannel in = new FileInputStream(from.getFD()).getChannel();
    FileChannel out = new FileOutputStream(to.getFD()).getChannel();
    DelayLine line = new DelayLine(in, out, delayNanos, capacityBytes);
    new Thread(() -> orHalt(line::read), "delay-reader").start();
    line.writer.start();
  }

  private void read() throws IOException {
    ByteBuffer dropped = ByteBuffer.allocateDirect(EthernetQueue.MAX_FRAME_BYTES);
    while (true) {
      ByteBuffer frame = queue.reserve();
      if (frame == null) {
        in.read(dropped.clear()); // Drop the frame, as a router with a full queue does.
        continue;
      }
      int bytes = in.read(frame);
      queue.add(bytes, System.nanoTime() + delayNanos);
      if (idle) {
        LockSupport.unpark(writer);
      }
    }
  }

  private void write() throws IOException {
    while (true) {
      if (queue.isEmpty()) {
        idle = true;
        if (queue.isEmpty()) {
          LockSupport.park(this);
        }
        idle = false;
        continue;
      }
      long wait = queue.dueNanos() - System.nanoTime();
      if (wait > 0) {
        LockSupport.parkNanos(this, Math.max(wait, Math.min(MIN_SLEEP_NANOS, delayNanos / 50)));
        continue;
      }
      out.forward(queue.first().slice());
      queue.remove();
    }
  }

  private interface Loop {
    void run() throws IOException;
  }

  private static void orHalt(Loop loop) {
    try {
      loop.run();
    } catch (IOException | RuntimeException e) {
      System.err.println(e);
      Runtime.getRuntime().halt(1);
    }
  }
}
