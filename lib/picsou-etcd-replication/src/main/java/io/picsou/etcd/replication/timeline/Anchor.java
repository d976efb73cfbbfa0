package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The digest of a log at a recent revision, as the source cluster stores it. Entries carry digests
 * exactly while the cluster has an anchor for their numbering and key filter, so all replicas begin
 * at the same revision. Immutable.
 *
 * @param shift the sequence number minus the revision
 * @param keys a digest of the log's key filter
 */
public record Anchor(long shift, String keys, Timeline timeline) {
  private static final Pattern FORMAT =
      Pattern.compile("v1 shift=(-?[0-9]{1,18}) keys=([0-9a-f]{8}) timeline=(\\S+)");

  /** Returns null if the key is absent, or has another form. */
  public static Anchor of(KeyValue stored) {
    Matcher form = FORMAT.matcher(stored.getValue().toStringUtf8());
    Timeline timeline = form.matches() ? Timeline.parse(form.group(3)) : null;
    return timeline == null
        ? null
        : new Anchor(
            Long.parseLong(form.group(1)),
            form.group(2),
            timeline.writtenAt(stored.getModRevision()));
  }

  ByteString value() {
    return ByteString.copyFromUtf8("v1 shift=" + shift + " keys=" + keys + " timeline=" + timeline);
  }
}
