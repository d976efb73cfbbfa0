package io.picsou.lab.bench.rounds;

import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Gives a benchmark a temporary directory, and interrupts its thread on SIGINT and SIGTERM. */
public final class Workspace {
  /** Work that keeps its files in a directory. */
  public interface Work<T> {
    T run(Path directory) throws IOException, InterruptedException;
  }

  private Workspace() {}

  /**
   * Runs the work in a new directory, and deletes that afterwards.
   *
   * @param parent where to create the directory, or null for the system's default
   */
  public static <T> T inDirectory(Path parent, Work<T> work)
      throws IOException, InterruptedException {
    Path directory = TemporaryFiles.create(parent, "picsou-bench");
    try {
      return work.run(directory);
    } finally {
      TemporaryFiles.delete(directory);
    }
  }

  /**
   * Runs the work like {@link #inDirectory} until it ends or a signal arrives.
   *
   * @throws InterruptedException after a signal, also if the work has failed in another way. Ctrl-C
   *     stops the servers too, so their errors mean nothing then
   */
  public static <T> T run(Path parent, Interruption interruption, Work<T> work)
      throws IOException, InterruptedException {
    interruption.interruptThisThread();
    try {
      return inDirectory(parent, work);
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (!interruption.requested()) {
        throw e;
      }
      // The caller still writes files, which would fail with the flag set.
      Thread.interrupted();
      throw new InterruptedException("interrupted");
    }
  }
}
