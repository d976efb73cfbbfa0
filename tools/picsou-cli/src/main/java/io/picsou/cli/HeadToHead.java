package io.picsou.cli;

import io.picsou.cli.process.Interruption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The short comparison of Picsou with other systems that {@code picsou demo --compare} runs.
 * picsou-bench provides the implementation through {@link java.util.ServiceLoader}.
 */
public interface HeadToHead {
  /**
   * The result of a comparison.
   *
   * @param text the report for a terminal
   * @param summary how it was measured, in a sentence or two
   * @param table the rows of the result table, starting with the header
   * @param problems the guarantees that were violated, if any
   * @param details all measurements, for the JSON output
   */
  record Result(
      String text,
      String summary,
      List<List<String>> table,
      List<String> problems,
      Object details) {}

  /**
   * Runs the comparison.
   *
   * @param version the version of the {@code picsou} command
   * @param directory a directory for temporary files
   * @throws InterruptedException if the user interrupted it
   */
  Result run(String version, Path directory, Interruption interruption)
      throws IOException, InterruptedException;
}
