package io.picsou.etcd.replication.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Status;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.watch.Connection;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the state of the captured keys at a revision, by their names and revisions. Immutable.
 *
 * @param basis identifies the selection of keys and the last delivered change, for which alone the
 *     hash holds. It is 0 in a digest of a release up to 1.9.0
 */
public record KeyDigest(long revision, long hash, int basis) {
  private static final Pattern FORMAT =
      Pattern.compile("([1-9][0-9]{0,17}):([0-9a-f]{16})(?::([0-9a-f]{8}))?");

  /** Reverses {@link #toString}. Returns null for any other text. */
  public static KeyDigest parse(String text) {
    Matcher form = FORMAT.matcher(text);
    return form.matches()
        ? new KeyDigest(
            Long.parseLong(form.group(1)),
            HexFormat.fromHexDigitsToLong(form.group(2)),
            form.group(3) == null ? 0 : HexFormat.fromHexDigits(form.group(3)))
        : null;
  }

  /** The form for source offsets. */
  @Override
  public String toString() {
    return revision
        + ":"
        + HexFormat.of().toHexDigits(hash)
        + (basis == 0 ? "" : ":" + HexFormat.of().toHexDigits(basis));
  }

  /** Returns whether the digest is known to be of other keys, or to precede the last change. */
  boolean isOutdated(KeyIntervals keys, ChangeChecksum lastChange) {
    return basis != 0 && basis != basisOf(keys, lastChange);
  }

  private static int basisOf(KeyIntervals keys, ChangeChecksum lastChange) {
    return Hashing.sha256().hashString(keys.digest() + " " + lastChange, UTF_8).asInt() | 1;
  }

  /** Computes a digest, one page at a time. Not thread-safe. */
  static final class Scan {
    private final long revision;
    private final int basis;
    private final Page.Reader pages;
    private final Hasher hasher = Hashing.sha256().newHasher();

    Scan(Connection connection, KeyIntervals keys, ChangeChecksum lastChange, long revision) {
      this.revision = revision;
      this.basis = basisOf(keys, lastChange);
      this.pages =
          new KeyPages(next -> read(connection, next.get()))
              .at(revision, keys, /* keysOnly= */ true);
      hasher.putString(keys.digest() + " " + lastChange, UTF_8);
    }

    private static RangeResponse read(Connection connection, RangeRequest request) {
      RangeResponse response = connection.range(request);
      if (response == null) {
        throw Status.ABORTED
            .withDescription("a compaction has interrupted a read")
            .asRuntimeException();
      }
      return response;
    }

    /** Reads a page. Returns the digest after the last one, and null before. */
    KeyDigest next() throws InterruptedException {
      Page page = pages.next();
      for (Page.Item key : page.items()) {
        hasher
            .putInt(key.suffix().size())
            .putBytes(key.suffix().toByteArray())
            .putLong(key.revision());
      }
      return page.last() ? new KeyDigest(revision, hasher.hash().asLong(), basis) : null;
    }
  }
}
