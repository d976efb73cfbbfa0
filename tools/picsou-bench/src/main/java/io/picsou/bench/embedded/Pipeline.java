package io.picsou.bench.embedded;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Connector tasks wired without a broker. Thread-safe.
 *
 * @deprecated use {@link io.picsou.runner.Pipeline}
 */
@Deprecated
public final class Pipeline implements AutoCloseable {
  /** Why a connector ended by itself. */
  public record Failure(String connector, Throwable cause) {
    private static Failure of(io.picsou.runner.Pipeline.Failure failure) {
      return new Failure(failure.connector(), failure.cause());
    }
  }

  private final io.picsou.runner.Pipeline successor;

  private Pipeline(io.picsou.runner.Pipeline successor) {
    this.successor = successor;
  }

  /**
   * Checks the connectors, wires them and starts them.
   *
   * @param onFailure called at once for every connector that fails, on any thread
   * @throws InvalidConfigurationException with every problem found; nothing runs then
   */
  public static Pipeline start(
      List<ConnectorFile> files, PipelineOptions options, Consumer<Failure> onFailure) {
    try {
      return new Pipeline(
          io.picsou.runner.Pipeline.start(
              files.stream().map(ConnectorFile::successor).toList(),
              options.successor(),
              failure -> onFailure.accept(Failure.of(failure))));
    } catch (io.picsou.runner.InvalidConfigurationException e) {
      throw InvalidConfigurationException.of(e);
    }
  }

  /**
   * Waits until the pipeline has ended by itself.
   *
   * @return false if the time passed first
   */
  public boolean await(Duration timeout) throws InterruptedException {
    return successor.await(timeout);
  }

  /** Returns the failed connectors, in the order of their failures. */
  public List<Failure> failures() {
    return successor.failures().stream().map(Failure::of).toList();
  }

  /** Returns the progress of every connector, sources first. */
  public List<ConnectorProgress> progress() {
    return successor.progress().stream().map(ConnectorProgress::of).toList();
  }

  /** Whether everything that sources have read is confirmed. */
  public boolean drained() {
    return successor.drained();
  }

  /** Stops the tasks and saves their offsets. */
  @Override
  public void close() {
    successor.close();
  }
}
