package io.picsou.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Lets test fixtures use the kit in methods that declare no exceptions. */
public final class Unchecked {
  private Unchecked() {}

  /** Code that starts servers or waits for them. */
  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  /** Runs an action, and wraps its checked exceptions. */
  public static void run(Action action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a server", e);
    }
  }
}
