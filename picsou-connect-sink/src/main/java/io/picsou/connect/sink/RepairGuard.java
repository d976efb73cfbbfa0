package io.picsou.connect.sink;

import io.picsou.log.CopyState;
import io.picsou.log.LockedLogException;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a task that opens its copy again from changing a file that an operator is repairing.
 *
 * <p>A writer that opens a file truncates its torn tail and appends to it, which would damage a
 * half-written replacement. A transfer can stall for any time, so only the file itself is evidence.
 * If another program has changed the file, it must end with a complete entry. If the file has
 * failed or was seen unfinished, it must also have regained its length, unless a rename has
 * replaced it. A text file that the task has seen replaced need only reach its checkpoint.
 *
 * <p>A rebalance can start another task at any moment. An empty file beside the copy tells that
 * task that a torn tail may be the end of a transfer. It is deleted when the copy has been opened.
 */
final class RepairGuard {
  /** Thrown while a copy may be under repair. */
  static final class UnfinishedException extends RsmException {
    private static final long serialVersionUID = 1L;

    private UnfinishedException(Path file, Path flag) {
      super(
          ("Another program has changed %s, and may still be writing it. The task waits until the"
                  + " file is complete. If the repair has ended, delete %s and restart the task")
              .formatted(file, flag),
          true,
          null);
    }
  }

  /** Why the copy is not open. */
  private enum Cause {
    /** It has not failed, or its last writer may have been another task. */
    NONE,
    /** It could not be created. */
    MISSING,
    /** It has failed, so a torn tail is this task's own, or that of a crash. */
    FAILED,
    /** Another program has changed it while it was open. */
    CHANGED
  }

  private static final Logger LOG = LoggerFactory.getLogger(RepairGuard.class);

  private final Path copy;
  private final Path flag;
  private final Path checkpoint;
  private final boolean isText;
  private final Instant started = Instant.now();
  private Cause cause = Cause.NONE;

  /** Identifies the file that the task has last opened, or is null. */
  private Object openedKey;

  /** Identifies the checkpoint that the task has last read or written, or is null. */
  private Object checkpointKey;

  /** The state in which the task has left a copy that has failed or was changed. */
  private CopyState left;

  /** The size at which that file is complete again. */
  private long completeBytes;

  /** The last state of a file that may be under repair in place, or null. */
  private CopyState suspect;

  /** The error that opening the file in the state {@link #left} would repeat, or null. */
  private RsmException corruption;

  /** Whether this task has set the flag. It does so once, so that an operator can delete it. */
  private boolean isFlagged;

  RepairGuard(Path copy, boolean isText) {
    this.copy = copy;
    this.flag = copy.toAbsolutePath().resolveSibling(copy.getFileName() + ".damaged");
    this.checkpoint = flag.resolveSibling(copy.getFileName() + ".checkpoint");
    this.isText = isText;
  }

  /**
   * Opens the copy, unless it may be under repair.
   *
   * @throws RsmException if it may be, or the opener has failed
   */
  EntryApplier open(Supplier<EntryApplier> opener) {
    CopyState found = cause == Cause.NONE && !Files.exists(flag) ? null : inspect();
    if (found != null) {
      requireNoRepair(found);
    }
    try {
      EntryApplier applier = opener.get();
      openedKey = fileKey(copy);
      onCheckpoint();
      cause = Cause.NONE;
      setFlag(false);
      return applier;
    } catch (LockedLogException e) {
      cause = Cause.NONE;
      throw e;
    } catch (RsmException e) {
      onClosed(e);
      if (cause == Cause.FAILED && !e.retriable()) {
        corruption = e;
        setFlag(true);
        completeBytes = Math.max(completeBytes, left.bytes());
      }
      throw e;
    }
  }

  /** Records that the task has written its checkpoint. */
  void onCheckpoint() {
    checkpointKey = fileKey(checkpoint);
  }

  /** Records the state of a copy that the task has closed because of a failure. */
  void onClosed(RuntimeException failure) {
    corruption = null;
    try {
      left = inspect();
    } catch (RsmException e) {
      left = null;
    }
    if (left == null) {
      cause = Cause.MISSING;
    } else {
      cause = failure instanceof SetBackException ? Cause.CHANGED : Cause.FAILED;
      completeBytes = left.checkpointBytes();
    }
    suspect = cause == Cause.FAILED ? left : null;
  }

  private void requireNoRepair(CopyState found) {
    if (cause == Cause.FAILED && found.isUnchangedSince(left)) {
      if (corruption != null) {
        throw corruption;
      }
    } else if (cause == Cause.NONE || cause == Cause.MISSING) {
      // A disk that is mounted late has an old file, whose torn tail is that of a crash.
      if (found.isTorn()
          && (cause == Cause.NONE || found.modified().toInstant().isAfter(started))) {
        throw unfinished(found);
      }
    } else if ((found.isTorn() && !isRenamedText(found)) || hasShrunkInPlace(found)) {
      suspect = found;
      throw unfinished(found);
    }
  }

  /**
   * A copy of a live text file can end inside a line, which its writer completes. That is safe only
   * if no program still writes the file, so it must be another one than this task has seen. A
   * transfer can create a new file under the same name, so another checkpoint must also have been
   * put in place after its last write.
   */
  private boolean isRenamedText(CopyState found) {
    Object seen = suspect == null ? openedKey : suspect.fileKey();
    return isText
        && !Files.isDirectory(copy)
        && seen != null
        && !seen.equals(found.fileKey())
        && !Objects.equals(checkpointKey, fileKey(checkpoint))
        && found.isInstalled()
        && found.checkpointBytes() > 0
        && found.bytes() >= found.checkpointBytes();
  }

  private boolean isSuspect(CopyState found) {
    return suspect != null && Objects.equals(found.fileKey(), suspect.fileKey());
  }

  /** The names of segments sort in the order of the log. */
  private boolean hasShrunkInPlace(CopyState found) {
    if (suspect == null) {
      return false;
    }
    int order = found.file().compareTo(left.file());
    return order < 0 || (order == 0 && isSuspect(found) && found.bytes() < completeBytes);
  }

  private UnfinishedException unfinished(CopyState found) {
    if (!isFlagged) {
      setFlag(true);
    }
    return new UnfinishedException(found.file(), flag);
  }

  /** A failure is only logged, because the disk may be full, and this task needs no flag. */
  private void setFlag(boolean isSet) {
    isFlagged = isSet;
    try {
      if (!isSet) {
        Files.deleteIfExists(flag);
      } else if (Files.notExists(flag)) {
        Files.createFile(flag);
      }
    } catch (IOException e) {
      LOG.debug("{} cannot be changed", flag, e);
    }
  }

  private static Object fileKey(Path file) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    } catch (IOException e) {
      return null;
    }
  }

  /** Returns null if the copy has no file. */
  private CopyState inspect() {
    try {
      return LogFiles.inspect(copy, isText).orElse(null);
    } catch (IOException e) {
      throw new RsmException("cannot read " + copy + ": " + e, true, e);
    }
  }
}
