package io.picsou.bench.embedded;

import java.util.List;

/**
 * Connector files that cannot be run. The message lists every problem found, one a line.
 *
 * @deprecated use {@link io.picsou.runner.InvalidConfigurationException}
 */
@Deprecated
public final class InvalidConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidConfigurationException(List<String> problems) {
    super(String.join(System.lineSeparator(), problems));
  }

  static InvalidConfigurationException of(io.picsou.runner.InvalidConfigurationException e) {
    InvalidConfigurationException same = new InvalidConfigurationException(List.of(e.getMessage()));
    same.initCause(e);
    return same;
  }
}
