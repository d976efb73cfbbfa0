package io.picsou.rsm.etcd.internal.records;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.keys.KeyText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The checkpoint of a mirror, which records the state of the source that the target has reached.
 * Every transaction of the mirror writes it. The stored form is one line:
 *
 * <pre>
 *   v1 revision=812:91c5e0b2d1f3a764 copied=all cluster=cdf818194e3a8c32 prefix=app/ lease=694d81 from=a0:2379,a1:2379
 * </pre>
 *
 * Immutable.
 *
 * @param revision the last source revision that was applied
 * @param copied how far the initial copy has got, or null if it is complete. The keys whose suffix
 *     sorts before this value have been copied and are kept up to date
 * @param cluster the source's cluster ID in hexadecimal, as etcdctl shows it
 * @param prefix the prefix of the keys in the source
 * @param lease the ID of the leader lease of the active mirror instance
 * @param from the addresses of the source
 * @param partial whether the target also has some of the next changes, which were too large for one
 *     transaction
 */
public record MirrorCheckpoint(
    LastRevision revision,
    ByteString copied,
    String cluster,
    ByteString prefix,
    long lease,
    List<String> from,
    boolean partial) {
  private static final Pattern FORMAT =
      Pattern.compile(
          "v1 revision=(?<revision>([0-9]{1,19}):[0-9a-f]{16}) copied=(?<copied>all|<[!-~]*)"
              + " cluster=(?<cluster>[0-9a-f]{1,16}) prefix=(?<prefix>[!-~]*)"
              + " lease=(?<lease>[0-9a-f]{1,16}) from=(?<from>[!-~]+)(?<partial> partial)?");

  public MirrorCheckpoint {
    from = List.copyOf(from);
  }

  /**
   * Parses the stored form.
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static MirrorCheckpoint parse(String text) {
    Matcher matcher = FORMAT.matcher(text);
    if (!matcher.matches() || !LastRevision.isText(matcher.group("revision"))) {
      throw new IllegalArgumentException("'" + text + "' is not a version 1 checkpoint");
    }
    String revision = matcher.group("revision");
    String copied = matcher.group("copied");
    return new MirrorCheckpoint(
        LastRevision.stored(Long.parseLong(revision.substring(0, revision.indexOf(':'))), revision),
        copied.equals("all") ? null : KeyText.parse(copied.substring(1)),
        matcher.group("cluster"),
        KeyText.parse(matcher.group("prefix")),
        Long.parseUnsignedLong(matcher.group("lease"), 16),
        List.of(matcher.group("from").split(",")),
        matcher.group("partial") != null);
  }

  /** Returns whether all keys have been copied. */
  public boolean complete() {
    return copied == null;
  }

  /** Returns this checkpoint advanced to another revision. */
  public MirrorCheckpoint at(LastRevision next) {
    return new MirrorCheckpoint(next, copied, cluster, prefix, lease, from, false);
  }

  /**
   * Returns this checkpoint with the copy advanced to a key suffix, or completed if that is null.
   */
  public MirrorCheckpoint copiedBelow(ByteString next) {
    return new MirrorCheckpoint(revision, next, cluster, prefix, lease, from, false);
  }

  /** Returns this checkpoint with the lease of another instance. */
  public MirrorCheckpoint heldBy(long otherLease) {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, otherLease, from, partial);
  }

  /** Returns this checkpoint with other source addresses. */
  public MirrorCheckpoint withAddresses(List<String> addresses) {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, lease, addresses, partial);
  }

  /** Returns this checkpoint flagged as partial. */
  public MirrorCheckpoint asPartial() {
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
