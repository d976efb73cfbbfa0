package io.picsou.etcd.replication.history;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The field {@code digest} of a source offset. A source that may not store its {@link RaftPosition}
 * in the cluster keeps the surplus here. Immutable.
 *
 * <p>In the stored form, 19 digits take the place of the revision: 1 for a negative surplus or else
 * 2, 15 digits of its magnitude, and three check digits of the revision.
 *
 * @param digest the text of a {@link io.picsou.etcd.client.LastRevision}, or null
 * @param raft the position, or null if the offset has none
 */
public record OffsetDigest(String digest, RaftPosition raft) {
  private static final Pattern FORMAT = Pattern.compile("([12])(\\d{15})(\\d{3})(:[0-9a-f]{16})");
  private static final long SURPLUS_LIMIT = 1_000_000_000_000_000L;

  /** A prime, so that the check fails if a user moves the offset by a round number. */
  private static final int CHECK_MODULUS = 997;

  /** Parses the field, which may be null, of an offset at the given revision. */
  public static OffsetDigest parse(String text, long revision) {
    Matcher form = FORMAT.matcher(text == null ? "" : text);
    if (!form.matches()
        || text.startsWith(revision + ":")
        || Integer.parseInt(form.group(3)) != revision % CHECK_MODULUS) {
      return new OffsetDigest(text, null);
    }
    long surplus = Long.parseLong(form.group(2)) * (form.group(1).equals("1") ? -1 : 1);
    return new OffsetDigest(revision + form.group(4), new RaftPosition(0, 0, surplus));
  }

  /** Returns the field for an offset at the given revision. */
  public String format(long revision) {
    if (raft == null || Math.abs(raft.surplus()) >= SURPLUS_LIMIT) {
      return digest;
    }
    return String.format(
        Locale.ROOT,
        "%d%015d%03d%s",
        raft.surplus() < 0 ? 1 : 2,
        Math.abs(raft.surplus()),
        revision % CHECK_MODULUS,
        digest.substring(digest.indexOf(':')));
  }
}
