package io.picsou.runner;

import java.util.List;

/** Thrown if connector files cannot be run. The message lists every problem, one per line. */
public final class InvalidConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidConfigurationException(List<String> problems) {
    super(String.join(System.lineSeparator(), problems));
  }
}
