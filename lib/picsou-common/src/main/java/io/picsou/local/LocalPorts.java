package io.picsou.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Ports on the loopback interface for servers that a demo, a benchmark or a test starts on this
 * machine.
 *
 * <p>No port is given out twice, not even to two processes: each takes whole blocks, and holds the
 * first port of a block open until it ends. All lie below the ports that the system gives to
 * outgoing connections, so a server that was killed finds its port still free. Thread-safe.
 */
public final class LocalPorts {
  private static final int LOWEST = 12_000;
  private static final int BEYOND = 32_000;
  private static final int BLOCK = 100;

  private static final List<ServerSocket> HELD = new ArrayList<>();
  private static int next;
  private static int end;

  private LocalPorts() {}

  /**
   * A port that nobody listens on.
   *
   * @throws IllegalStateException if all are taken
   */
  public static int next() {
    return range(1);
  }

  /**
   * Several such ports, in any order.
   *
   * @throws IllegalStateException if there are not so many
   */
  public static List<Integer> next(int count) {
    return Stream.generate(LocalPorts::next).limit(count).toList();
  }

  /**
   * The first of several such ports in a row.
   *
   * @param count 1 to 99
   * @throws IllegalStateException if there are not so many
   */
  public static synchronized int range(int count) {
    if (count >= BLOCK) {
      throw new IllegalArgumentException("at most " + (BLOCK - 1) + " ports in a row");
    }
    int first = next;
    while (next < first + count) {
      if (next == end) {
        takeBlock();
        first = next;
      }
      if (!isFree(next++)) {
        first = next;
      }
    }
    return first;
  }

  private static void takeBlock() {
    int blocks = (BEYOND - LOWEST) / BLOCK;
    int start = ThreadLocalRandom.current().nextInt(blocks);
    for (int i = 0; i < blocks; i++) {
      int first = LOWEST + (start + i) % blocks * BLOCK;
      try {
        HELD.add(open(first));
        next = first + 1;
        end = first + BLOCK;
        return;
      } catch (IOException taken) {
        // by another process, which has the whole block
      }
    }
    throw new IllegalStateException("no free ports between " + LOWEST + " and " + BEYOND);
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
