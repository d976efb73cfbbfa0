package io.picsou.common.connect;

/**
 * The codes by which commands recognize the failure of a task in its stack trace. Messages may
 * change, but these must not.
 */
public enum FailureCode {
  /** A source's topic or partition does not exist. */
  MISSING_PARTITION,
  /** A sink's partition lacks entries. */
  MISSING_ENTRIES;

  /** Returns a message that ends with this code. */
  public String addTo(String message) {
    return message + " " + text();
  }

  public boolean isIn(String trace) {
    return trace.contains(text());
  }

  private String text() {
    return "[PICSOU_" + name() + "]";
  }
}
