package io.picsou.connect.config.internal;

/** A task at one end of a link. */
public interface LinkTask {
  /**
   * Returns whether the link makes progress that the task's records do not show yet. Any thread may
   * call this.
   */
  boolean isProgressing();

  /** Tells a sender that its log reaches at least this entry, which may not be in its topic yet. */
  default void logReaches(long last) {}
}
