package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.request.Requests;
import io.picsou.etcd.replication.records.SinkKeys;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The history that a standby has, as its sink stores it with each checkpoint. Immutable.
 *
 * @param revision the source revision of the last applied entry
 * @param digest the {@link HistoryDigest} up to that entry
 * @param begun the digest after the next entry if a part of that may be applied, and otherwise
 *     {@code digest}
 * @param timeline that of the last anchor in the applied entries
 * @param diverged whether the sink has received an entry of another history, and has stopped
 */
public record AppliedHistory(
    long revision, int digest, int begun, Timeline timeline, boolean diverged) {
  private static final Pattern FORMAT =
      Pattern.compile(
          "v1 revision=([0-9]{1,18}) digest=([0-9a-f]{8})(?: begun=([0-9a-f]{8}))? timeline=(\\S+)( diverged)?");

  AppliedHistory(long revision, int digest, Timeline timeline) {
    this(revision, digest, digest, timeline, false);
  }

  /**
   * Reads the record of a checkpoint. It returns null unless one transaction wrote both, because
   * older releases move and reset the checkpoint without it.
   *
   * @param writtenAt the mod revision of the checkpoint
   * @param revision the revision of the standby to read at, or 0 for the current one
   */
  public static AppliedHistory read(
      EtcdCaller standby, SinkKeys keys, long writtenAt, long revision)
      throws InterruptedException {
    KeyValue stored =
        Requests.ifAllowed(
            () -> standby.get("reading the history of the copy", keys.digest(), revision));
    return stored != null && stored.getModRevision() == writtenAt ? parse(stored.getValue()) : null;
  }

  /** Returns null for any value other than the stored form. */
  public static AppliedHistory parse(ByteString value) {
    Matcher form = FORMAT.matcher(value.toStringUtf8());
    Timeline timeline = form.matches() ? Timeline.parse(form.group(4)) : null;
    if (timeline == null) {
      return null;
    }
    int digest = HexFormat.fromHexDigits(form.group(2));
    int begun = form.group(3) == null ? digest : HexFormat.fromHexDigits(form.group(3));
    return new AppliedHistory(
        Long.parseLong(form.group(1)), digest, begun, timeline, form.group(5) != null);
  }

  public ByteString value() {
    HexFormat hex = HexFormat.of();
    String partial = begun == digest ? "" : " begun=" + hex.toHexDigits(begun);
    return ByteString.copyFromUtf8(
        String.format(
            Locale.ROOT,
            "v1 revision=%d digest=%08x%s timeline=%s%s",
            revision,
            digest,
            partial,
            timeline,
            diverged ? " diverged" : ""));
  }

  AppliedHistory withBegun(int next) {
    return new AppliedHistory(revision, digest, next, timeline, diverged);
  }

  AppliedHistory asDiverged() {
    return new AppliedHistory(revision, digest, begun, timeline, true);
  }
}
