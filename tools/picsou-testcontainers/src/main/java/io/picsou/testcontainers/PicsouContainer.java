package io.picsou.testcontainers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.FrameConsumerResultCallback;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.containers.output.OutputFrame.OutputType;

/**
 * A container with the {@code picsou} command. By default it is idle, and {@link #run} runs
 * commands in it. With {@link #withArguments} it runs one command as its main process instead.
 */
public final class PicsouContainer extends RestartableContainer<PicsouContainer> {
  private static final String HOME = "/opt/picsou";
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

  /**
   * The result of a command.
   *
   * @param output its standard output and standard error
   */
  public record Result(int exitCode, String output) {}

  /**
   * Describes a container; {@link #start} starts it.
   *
   * @param image any image with Bash and Java 17 or later, such as {@link ConnectContainer#IMAGE}
   * @param name its host name in the network
   * @param archive the file picsou-VERSION.tar.gz of a release
   */
  public PicsouContainer(String image, Network network, String name, Path archive) {
    super(image);
    withNetwork(network);
    withNetworkAliases(name);
    withEnv(LinkSecret.VARIABLE, LinkSecret.get());
    withCopyToContainer(new ArchiveContent(archive), HOME);
    // Commands write rescue files to the working directory, and any user may write to this one.
    withWorkingDirectory("/tmp");
    withCommand("tail", "-f", "/dev/null");
  }

  /** Runs {@code picsou} with these arguments as the container's main process. */
  public PicsouContainer withArguments(String... arguments) {
    return withCommand(commandLine(List.of(arguments)));
  }

  /**
   * Runs {@code picsou} in the started container, and waits until it exits.
   *
   * @param listener receives each line of output as soon as it is printed, on another thread
   * @throws IllegalStateException if the command times out, or the listener has thrown an
   *     exception. The message has the output.
   */
  public Result run(Consumer<String> listener, List<String> arguments) {
    String execution =
        getDockerClient()
            .execCreateCmd(getContainerId())
            .withCmd(commandLine(arguments))
            .withAttachStdout(true)
            .withAttachStderr(true)
            .exec()
            .getId();
    @SuppressWarnings("JdkObsolete") // Another thread appends to it.
    StringBuffer output = new StringBuffer();
    // Testcontainers would replace the listener's exception by "Self-suppression not permitted".
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Consumer<OutputFrame> lines =
        frame -> {
          if (frame.getType() != OutputType.END) {
            output.append(frame.getUtf8String());
            try {
              listener.accept(frame.getUtf8StringWithoutLineEnding());
            } catch (RuntimeException | AssertionError e) {
              failure.compareAndSet(null, e);
            }
          }
        };
    if (!execute(execution, lines)) {
      throw new IllegalStateException("picsou %s timed out:%n%s".formatted(arguments, output));
    }
    if (failure.get() != null) {
      throw new IllegalStateException(
          "the listener of picsou %s failed:%n%s".formatted(arguments, output), failure.get());
    }
    long exitCode = getDockerClient().inspectExecCmd(execution).exec().getExitCodeLong();
    return new Result((int) exitCode, output.toString());
  }

  /** Returns false if the command is still running after the timeout. */
  private boolean execute(String execution, Consumer<OutputFrame> lines) {
    try (FrameConsumerResultCallback callback = new FrameConsumerResultCallback()) {
      callback.addConsumer(OutputType.STDOUT, lines);
      callback.addConsumer(OutputType.STDERR, lines);
      return getDockerClient()
          .execStartCmd(execution)
          .exec(callback)
          .awaitCompletion(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static String[] commandLine(List<String> arguments) {
    return Stream.concat(Stream.of(HOME + "/picsou"), arguments.stream()).toArray(String[]::new);
  }
}
