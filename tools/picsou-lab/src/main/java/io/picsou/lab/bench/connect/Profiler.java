package io.picsou.lab.bench.connect;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Profiles one sending and one receiving worker over the same period. Not thread-safe. */
public final class Profiler implements AutoCloseable {
  private static final long SECONDS = 60;

  /** A call to a worker's recorder. */
  private interface Call {
    void run() throws IOException;
  }

  private final Path directory;
  private FlightRecorder sending;
  private FlightRecorder receiving;

  Profiler(Path directory, long sendingPid, long receivingPid) throws IOException {
    if (ModuleLayer.boot().findModule("jdk.attach").isEmpty()) {
      throw new IOException("--profile needs a whole JDK");
    }
    this.directory = Files.createDirectories(directory);
    both(
        () -> sending = FlightRecorder.of(sendingPid),
        () -> receiving = FlightRecorder.of(receivingPid));
  }

  void start() throws IOException {
    both(sending::start, receiving::start);
  }

  /** Ends the recordings, and writes a file for each worker. */
  void stop(Replicator contestant) throws IOException {
    String name = contestant.name().toLowerCase(Locale.ROOT);
    both(sending::stop, receiving::stop);
    both(
        () -> sending.write(directory.resolve(name + "-sending.jfr")),
        () -> receiving.write(directory.resolve(name + "-receiving.jfr")));
  }

  /** Makes two calls concurrently and with a timeout, which JMX itself does not offer. */
  private static void both(Call one, Call other) throws IOException {
    try {
      CompletableFuture.allOf(begin(one), begin(other)).orTimeout(SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new IOException("the flight recorder failed: " + e.getCause(), e);
    }
  }

  private static CompletableFuture<Void> begin(Call call) {
    return CompletableFuture.runAsync(() -> {
      try {
        call.run();
      } catch (IOException e) {
        throw new CompletionException(e);
      }
    });
  }

  @Override
  public void close() throws IOException {
    both(sending::close, receiving::close);
  }
}
