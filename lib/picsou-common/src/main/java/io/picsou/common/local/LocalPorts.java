package io.picsou.common.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Allocates loopback ports for the servers that demos, benchmarks and tests start.
 *
 * <p>No port is allocated twice, even across processes: a process reserves a whole block by keeping
 * its first port open until it exits. All ports are below the ephemeral range, so a server that was
 * killed finds its port still free when it restarts. Thread-safe.
 */
public final class LocalPorts {
  private static final int FIRST_PORT = 12_000;
  private static final int END_PORT = 32_000;
  private static final int BLOCK_SIZE = 100;

  private static final List<ServerSocket> HELD = new ArrayList<>();
  private static int next;
  private static int end;

  private LocalPorts() {}

  /**
   * Returns a free port.
   *
   * @throws IllegalStateException if all ports are taken
   */
  public static int next() {
    return range(1);
  }

  /**
   * Returns several free ports, which need not be consecutive.
   *
   * @throws IllegalStateException if too few ports are free
   */
  public static List<Integer> next(int count) {
    return Stream.generate(LocalPorts::next).limit(count).toList();
  }

  /**
   * Returns the first of several consecutive free ports.
   *
   * @param count 1 to 99
   * @throws IllegalStateException if too few ports are free
   */
  public static synchronized int range(int count) {
    if (count >= BLOCK_SIZE) {
      throw new IllegalArgumentException("at most " + (BLOCK_SIZE - 1) + " ports in a row");
    }
    int first = next;
    while (next < first + count) {
      if (next == end) {
        reserveBlock();
        first = next;
      }
      int port = next++;
      if (!isFree(port)) {
        first = next;
      }
    }
    return first;
  }

  private static void reserveBlock() {
    int blocks = (END_PORT - FIRST_PORT) / BLOCK_SIZE;
    int start = ThreadLocalRandom.current().nextInt(blocks);
    for (int i = 0; i < blocks; i++) {
      int first = FIRST_PORT + (start + i) % blocks * BLOCK_SIZE;
      try {
        HELD.add(open(first));
        next = first + 1;
        end = first + BLOCK_SIZE;
        return;
      } catch (IOException taken) {
        // Another process has reserved this block.
      }
    }
    throw new IllegalStateException("no free ports between " + FIRST_PORT + " and " + END_PORT);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = open(port)) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static ServerSocket open(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
