package io.picsou.connect.sink;

import io.picsou.common.connect.TaskHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a copy that a sink has begun although it had written earlier entries elsewhere. An empty
 * file beside the copy records that, because the next rebalance starts a task that finds the copy
 * in place. The report ends when an operator deletes that file.
 */
final class MisplacedCopy {
  private static final Logger LOG = LoggerFactory.getLogger(MisplacedCopy.class);

  private final Path copy;
  private final Path flag;
  private boolean isFlagged;

  MisplacedCopy(Path copy) {
    this.copy = copy.toAbsolutePath();
    this.flag = sibling(".misplaced");
  }

  private Path sibling(String suffix) {
    return copy.resolveSibling(copy.getFileName() + suffix);
  }

  /**
   * Looks for the copy. Call it before the copy is opened, which creates it.
   *
   * @param resumes whether the sink has committed entries, so that the copy should exist
   */
  void check(boolean resumes) {
    // A directory of segments may exist without ever having had a writer, as a mount point does.
    if (resumes && Files.notExists(Files.isDirectory(copy) ? copy.resolve("writer.lock") : copy)) {
      // A writer never deletes its lock file, so that shows that the copy has been on this disk.
      if (Files.exists(sibling(".lock"))) {
        LOG.warn("{} was moved or deleted, so the task writes it again from the topic", copy);
      } else {
        createFlag();
      }
    }
    if (!isFlagged && Files.exists(flag)) {
      isFlagged = true;
      LOG.warn("{}", describe());
    }
  }

  private void createFlag() {
    try {
      Files.write(flag, new byte[0]);
    } catch (IOException e) {
      // Without an existing directory, the copy cannot be created either, and the task reports
      // that.
      if (Files.isDirectory(copy)) {
        LOG.warn(
            "{} lacks the earlier entries, so the task begins a new copy. {}", copy, TaskHost.RULE);
      }
    }
  }

  /** Returns the finding with its remedy, or null if there is none. */
  String problem() {
    isFlagged = isFlagged && Files.exists(flag);
    return isFlagged ? describe() : null;
  }

  private String describe() {
    return ("The task has begun a new copy at %s, because this worker lacked the one with the earlier"
            + " entries. That one no longer grows, or was deleted. %s If the new copy is intended, delete %s.")
        .formatted(copy, TaskHost.RULE, flag);
  }
}
