package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.List;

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
 *     transaction, or reflects a state in which the source was an incomplete copy itself
 * @param restored whether the source was found to be restored or wiped. Only a new copy clears it
 */
public record MirrorCheckpoint(
    LastRevision revision,
    ByteString copied,
    String cluster,
    ByteString prefix,
    long lease,
    List<String> from,
    boolean partial,
    boolean restored) {

  public MirrorCheckpoint {
    from = List.copyOf(from);
  }

  /** Creates the checkpoint of a source that is not known to be restored. */
  public MirrorCheckpoint(
      LastRevision revision,
      ByteString copied,
      String cluster,
      ByteString prefix,
      long lease,
      List<String> from,
      boolean partial) {
    this(revision, copied, cluster, prefix, lease, from, partial, false);
  }

  /**
   * Parses the stored form.
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static MirrorCheckpoint parse(String text) {
    return FieldReader.find(ByteString.copyFromUtf8(text), MirrorCheckpoint::read)
        .orElseThrow(
            () -> new IllegalArgumentException("'" + text + "' is not a version 1 checkpoint"));
  }

  private static MirrorCheckpoint read(FieldReader fields) {
    String revision = fields.next("revision").text();
    FieldReader.require(LastRevision.isText(revision), "the revision has no digest");
    String copied = fields.next("copied").text();
    FieldReader.require(copied.equals("all") || copied.startsWith("<"), "the copy has no end");
    return new MirrorCheckpoint(
        LastRevision.stored(Long.parseLong(revision.substring(0, revision.indexOf(':'))), revision),
        copied.equals("all") ? null : KeyText.parse(copied.substring(1)),
        fields.next("cluster").idText(),
        fields.next("prefix").key(),
        fields.next("lease").id(),
        List.of(fields.next("from").visible().split(",")),
        fields.flag("partial"),
        fields.flag("restored"));
  }

  /** Returns whether all keys have been copied. */
  public boolean complete() {
    return copied == null;
  }

  /** Returns this checkpoint advanced to another revision. */
  public MirrorCheckpoint at(LastRevision next) {
    return new MirrorCheckpoint(next, copied, cluster, prefix, lease, from, false, restored);
  }

  /**
   * Returns this checkpoint with the copy advanced to a key suffix, or completed if that is null.
   */
  public MirrorCheckpoint copiedBelow(ByteString next) {
    return new MirrorCheckpoint(revision, next, cluster, prefix, lease, from, false, restored);
  }

  /** Returns this checkpoint with the lease of another instance. */
  public MirrorCheckpoint heldBy(long otherLease) {
    return new MirrorCheckpoint(
        revision, copied, cluster, prefix, otherLease, from, partial, restored);
  }

  /** Returns this checkpoint with other source addresses. */
  public MirrorCheckpoint withAddresses(List<String> addresses) {
    return new MirrorCheckpoint(
        revision, copied, cluster, prefix, lease, addresses, partial, restored);
  }

  /** Returns this checkpoint flagged as partial. */
  public MirrorCheckpoint asPartial() {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, lease, from, true, restored);
  }

  /** Returns this checkpoint flagged as restored. */
  public MirrorCheckpoint asRestored() {
    return new MirrorCheckpoint(revision, copied, cluster, prefix, lease, from, partial, true);
  }

  @Override
  public String toString() {
    return new FieldWriter()
        .text("revision", revision.toString())
        .text("copied", copied == null ? "all" : "<" + KeyText.of(copied))
        .text("cluster", cluster)
        .key("prefix", prefix)
        .id("lease", lease)
        .text("from", String.join(",", from))
        .flag("partial", partial)
        .flag("restored", restored)
        .toString();
  }
}
