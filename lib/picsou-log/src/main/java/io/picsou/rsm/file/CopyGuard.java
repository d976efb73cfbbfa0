package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.log.CopyOfLog;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a file from continuing in another log. The file's own first entries identify its log, so
 * this depends on no offset or name.
 */
final class CopyGuard implements CopyOfLog {
  private static final Logger LOG = LoggerFactory.getLogger(CopyGuard.class);

  private final Path path;
  private final EntryApplier file;
  private final FingerprintReader content;

  /** The longest fingerprint that has come with entries, which may not be in the file yet. */
  private LogFingerprint announced = LogFingerprint.UNKNOWN;

  /** Whether the user has chosen the format, or has been warned of the default. */
  private boolean isFormatKnown;

  CopyGuard(Path path, FileFormat format, boolean isFormatChosen, EntryApplier file) {
    this.isFormatKnown = isFormatChosen;
    this.path = path;
    this.file = file;
    this.content = new FingerprintReader(path, format);
  }

  @Override
  public void requireLog(LogFingerprint fingerprint) {
    if (fingerprint.length() == 0) {
      return;
    }
    try {
      content.advanceTo(file.applied(), null);
    } catch (IOException e) {
      throw unreadable(e);
    }
    requireMatch(content.fingerprint(), fingerprint);
    requireMatch(announced, fingerprint);
    announced = announced.merge(fingerprint);
    if (fingerprint.isText() && !isFormatKnown) {
      isFormatKnown = true;
      LOG.warn(
          "{} is written in the binary format records, although its source is a text file. For a text"
              + " copy, set file.format=lines and another file.path. To keep it, set file.format=records",
          path);
    }
  }

  private RsmException unreadable(IOException cause) {
    return new RsmException("cannot read the first entries of " + path + ": " + cause, true, cause);
  }

  private void requireMatch(LogFingerprint own, LogFingerprint arrived) {
    if (!own.matches(arrived)) {
      throw RsmException.fatal(
          ("%s differs from the log that now arrives %s. Either the file is damaged, or it is a copy"
                  + " of another log. Nothing was overwritten. See docs/troubleshooting.md#another-log")
              .formatted(path, own.describeDifference(arrived)));
    }
  }

  @Override
  public long applied() {
    return file.applied();
  }

  @Override
  public void apply(Frame run) throws InterruptedException {
    if (announced.length() > 0 && LogFingerprint.nextGrowth(file.applied()) <= run.last()) {
      requireContinuation(run);
    }
    file.apply(run);
  }

  /**
   * The last entries of a young copy are covered only by a checksum that needs the next ones too.
   */
  private void requireContinuation(Frame run) throws InterruptedException {
    file.flush();
    long last = file.applied();
    try {
      if (run.last() > last) {
        Frame next = run.slice(Math.max(run.first(), last + 1), run.last());
        requireMatch(content.continuedWith(last, next), announced);
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  @Override
  public void flush() throws InterruptedException {
    file.flush();
  }

  @Override
  public void keepUp() throws InterruptedException {
    file.keepUp();
  }

  @Override
  public void close() {
    file.close();
  }
}
