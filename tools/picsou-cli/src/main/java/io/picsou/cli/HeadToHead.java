package io.picsou.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A short comparison of Picsou with other systems, which {@code picsou demo --compare} adds. The
 * module with the measurements provides it, registered for {@link java.util.ServiceLoader}.
 */
public interface HeadToHead {
  /**
   * The result.
   *
   * @param text for a terminal
   * @param summary how it was measured, in a sentence or two
   * @param table rows of text, the first one being the head
   * @param problems broken guarantees; empty if there were none
   * @param details everything that was measured, for JSON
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
   * @param version of the {@code picsou} command
   * @param directory for temporary files
   * @throws InterruptedException if the user gave it up
   */
  Result run(String version, Path directory, Interruption interruption)
      throws IOException, InterruptedException;
}
