package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;

/** Runs the command in this JVM. */
public final class CommandRun {
  private CommandRun() {}

  /** Checks the exit code, and returns standard output and standard error together. */
  public static String picsou(int exitCode, Object... arguments) {
    String[] words = Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int actual = Picsou.commandLine().setOut(writer).setErr(writer).execute(words);
    assertThat(actual).as("%s%n%s", String.join(" ", words), output).isEqualTo(exitCode);
    return output.toString();
  }
}
