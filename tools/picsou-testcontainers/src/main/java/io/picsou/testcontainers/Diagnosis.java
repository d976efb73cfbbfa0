package io.picsou.testcontainers;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.containers.ContainerLaunchException;

/**
 * Adds the state of the servers to an exception. A test usually removes its containers before
 * anybody reads that exception, so they cannot be inspected later.
 */
final class Diagnosis {
  private Diagnosis() {}

  /** Runs an action. If it fails, throws an exception whose message ends with the state. */
  static void run(Runnable action, Supplier<String> state) {
    try {
      action.run();
    } catch (RuntimeException e) {
      throw explain(e, state.get());
    }
  }

  /** Callers may catch the types of failed starts and waits, so these stay the same. */
  static RuntimeException explain(RuntimeException failure, String state) {
    String message = failure.getMessage() + "\n\n" + state.stripTrailing();
    if (failure instanceof ConditionTimeoutException) {
      return new ConditionTimeoutException(message, failure);
    } else if (failure instanceof ContainerLaunchException) {
      return new ContainerLaunchException(message, failure);
    } else if (failure instanceof CompletionException) {
      return new CompletionException(message, failure.getCause());
    } else if (failure instanceof UncheckedIOException unchecked) {
      return new UncheckedIOException(message, unchecked.getCause());
    }
    return new IllegalStateException(message, failure);
  }

  /** Returns a heading with indented lines, or nothing if there are no lines. */
  static String section(String heading, List<String> lines) {
    return lines.isEmpty()
        ? ""
        : lines.stream().collect(Collectors.joining("\n  ", heading + ":\n  ", "\n"));
  }

  /** Describes a container that is not running. */
  static String stopped(String name, ContainerLogTail log) {
    return name + " is not running.\n" + section("Last output of " + name, log.lines());
  }

  /** Returns the messages of a stack trace as one line. */
  static String causes(String trace) {
    return trace.lines().filter(line -> !line.startsWith("\t")).collect(Collectors.joining(" "));
  }
}
