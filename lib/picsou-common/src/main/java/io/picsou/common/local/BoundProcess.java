package io.picsou.common.local;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts programs that are killed when this JVM ends, even by {@code kill -9}. The end of the JVM
 * closes a pipe, and a watcher process beside each program kills it when it reads the end of that
 * pipe.
 */
public final class BoundProcess {
  /** The shell is replaced by the program, so that the process ID is the program's own. */
  private static final String SCRIPT =
      "exec 3<&0; (cat <&3 >/dev/null 2>&1; kill -9 $$ 2>/dev/null) >/dev/null 2>&1 &"
          + " exec \"$@\" 3<&- </dev/null";

  private BoundProcess() {}

  /**
   * Returns a builder for a command. The command's standard input is not usable, because it serves
   * as the watched pipe. Windows has no shell for the watcher, so there the program survives a JVM
   * that is killed.
   */
  public static ProcessBuilder builder(List<String> command) {
    if (System.getProperty("os.name").startsWith("Windows")) {
      return new ProcessBuilder(command);
    }
    List<String> bound = new ArrayList<>(List.of("sh", "-c", SCRIPT, "sh"));
    bound.addAll(command);
    return new ProcessBuilder(bound);
  }

  /** Starts a command whose standard output and error are appended to a file. */
  public static Process start(List<String> command, Path output) throws IOException {
    return builder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
        .start();
  }
}
