package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Runs the status command in the test's JVM. */
final class StatusRuns {
  private StatusRuns() {}

  /** Runs {@code picsou status}, asserts its exit code, and returns its output. */
  static String status(int exitCode, String... arguments) {
    StringWriter out = new StringWriter();
    String[] all = new String[arguments.length + 1];
    all[0] = "status";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    int code = Picsou.commandLine().setOut(new PrintWriter(out)).execute(all);
    assertThat(code).as(out.toString()).isEqualTo(exitCode);
    return out.toString();
  }
}
