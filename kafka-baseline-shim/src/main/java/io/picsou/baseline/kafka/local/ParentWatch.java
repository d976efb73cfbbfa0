package io.picsou.baseline.kafka.local;

import java.io.IOException;

/** Halts this process when standard input closes, which happens however the parent exits. */
final class ParentWatch {
  private ParentWatch() {}

  static void start() {
    Thread watch = new Thread(ParentWatch::endWithInput, "parent watch");
    watch.setDaemon(true);
    watch.start();
  }

  private static void endWithInput() {
    try {
      while (System.in.read() >= 0) {
        // Nobody writes; only the end matters.
      }
    } catch (IOException e) {
      // A read error also means that the parent is gone.
    }
    Runtime.getRuntime().halt(1);
  }
}
