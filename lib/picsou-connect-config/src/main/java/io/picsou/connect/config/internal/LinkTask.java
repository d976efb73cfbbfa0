package io.picsou.connect.config.internal;

/** A task at one end of a link. */
public interface LinkTask {
  /**
   * Returns whether the link makes progress that the task's records do not show yet. Any thread may
   * call this.
   */
  boolean isProgressing();
}
