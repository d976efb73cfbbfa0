package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.internal.CopyOfLog;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Keeps a file from continuing in another log. The file's own first entries identify its log, so
 * this depends on no offset or name.
 */
final class FileCopy implements CopyOfLog {
  private final Path path;
  private final EntryApplier file;
  private final FingerprintReader content;

  /** The longest fingerprint that has come with entries, which may not be in the file yet. */
  private LogFingerprint announced = LogFingerprint.UNKNOWN;

  FileCopy(Path path, FileFormat format, EntryApplier file) {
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
      throw new RsmException("cannot read the first entries of " + path + ": " + e, true, e);
    }
    requireMatch(content.fingerprint(), fingerprint);
    requireMatch(announced, fingerprint);
    announced = announced.merge(fingerprint);
  }

  private void requireMatch(LogFingerprint own, LogFingerprint arrived) {
    if (!own.matches(arrived)) {
      throw RsmException.fatal(
          ("%s is a copy of another log than the one that now arrives: they differ %s. Nothing was"
                  + " overwritten. Either the source's file was replaced, or two logs share a topic,"
                  + " a picsou.link.id or a file.path. See docs/troubleshooting.md#another-log")
              .formatted(path, own.describeDifference(arrived)));
    }
  }

  @Override
  public long applied() {
    return file.applied();
  }

  @Override
  public void apply(Frame run) throws InterruptedException {
    file.apply(run);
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
