package io.picsou.rsm.etcd.internal.records;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.keys.KeyText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a mirror keeps in the target: which state of the source the target shows. Every transaction
 * of the mirror writes it. As text it is one line:
 *
 * <pre>
 *   v1 revision=812:91c5e0b2d1f3a764 copied=all cluster=cdf818194e3a8c32 prefix=app/ lease=694d81 from=a0:2379,a1:2379
 * </pre>
 *
 * Immutable.
 *
 * @param revision the source's last revision that the target shows
 * @param copied rests of keys below this one have been copied, and are kept up to date; null if all
 *     are
 * @param cluster the source's cluster id in hexadecimal, as etcdctl shows it
 * @param prefix of the keys at the source
 * @param lease of the instance that is active
 * @param from the addresses of the source
 * @param partial whether the target shows a part of the next transaction as well, which was too
 *     large for one
 */
public record MirrorCheckpoint(
    LastRevision revision,
    ByteString copied,
    String cluster,
    ByteString prefix,
    long lease,
    List<String> from,
    boolean partial) {
  private static final Pattern FORM =
      Pattern.compile(
          "v1 revision=(?<revision>([0-9]{1,19}):[0-9a-f]{16}) copied=(?<copied>all|<[!-~]*)"
              + " cluster=(?<cluster>[0-9a-f]{1,16}) prefix=(?<prefix>[!-~]*)"
              + " lease=(?<lease>[0-9a-f]{1,16}) from=(?<from>[!-~]+)(?<partial> partial)?");

  public MirrorCheckpoint {
    from = List.copyOf(from);
  }

  /** Reads the text of a mark; refuses any other text. */
  public static MirrorCheckpoint parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches() || !LastRevision.isText(form.group("revision"))) {
      throw new IllegalArgumentException("'" + text + "' is not a version 1 checkpoint");
    }
    String revision = form.group("revision");
    String copied = form.group("copied");
    return new MirrorCheckpoint(
        LastRevision.stored(Long.parseLong(revision.substring(0, revision.indexOf(':'))), revision),
        copied.equals("all") ? null : KeyText.parse(copied.substring(1)),
        form.group("cluster"),
        KeyText.parse(form.group("prefix")),
        Long.parseUnsignedLong(form.group("lease"), 16),
        List.of(form.group("from").split(",")),
        form.group("partial") != null);
  }

  /** Whether all keys have been copied. */
  public boolean complete() {
    return copied == null;
  }

  /** The same mark at another revision, with all that was copied. */
  public MirrorCheckpoint at(LastRevision next) {
    return new MirrorCheckpoint(next, copied, cluster, prefix, lease, from, false);
  }

  /** The same mark with more keys copied. */
  public MirrorCheckpoint copiedBelow(ByteString next) {
    return new MirrorCheckpoint(revision, next, cluster, prefix, lease, from, false);
  }

  /** The same mark held by another instance. */
  public MirrorCheckpoint heldBy(long otherLease) {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, otherLease, from, partial);
  }

  /** The same mark of a source at other addresses. */
  public MirrorCheckpoint of(List<String> addresses) {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, lease, addresses, partial);
  }

  /** The same mark while a part of the next transaction is there. */
  public MirrorCheckpoint withPart() {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, lease, from, true);
  }

  @Override
  public String toString() {
    return "v1 revision=%s copied=%s cluster=%s prefix=%s lease=%x from=%s%s"
        .formatted(
            revision,
            copied == null ? "all" : "<" + KeyText.of(copied),
            cluster,
            KeyText.of(prefix),
            lease,
            String.join(",", from),
            partial ? " partial" : "");
  }
}
