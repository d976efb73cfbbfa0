package io.picsou.rsm.etcd.internal.write;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The key beside a mark that says at which revision the mark's transaction began, as {@code v1
 * REVISION}. Its writer knew what others had written until then, so the next writer looks on from
 * there. The history cannot tell that revision, because a compaction removes earlier marks. Not
 * thread-safe.
 */
final class ConflictScanCheckpoint {
  private static final Pattern FORM = Pattern.compile("v1 (\\d{1,18})");

  private final EtcdCaller target;
  private final ByteString key;

  /** The revision of a mark that has no note, so that a repeated call does not ask again. */
  private long lackedAt;

  ConflictScanCheckpoint(EtcdCaller target, ByteString key) {
    this.target = target;
    this.key = key;
  }

  /** The operation that writes the note. It belongs into the transaction of the mark. */
  RequestOp put(long revision) {
    return Requests.put(key, ByteString.copyFromUtf8("v1 " + revision));
  }

  /** The revision at which the transaction of a mark began. */
  long read(KeyValue mark) throws InterruptedException {
    long written = mark.getModRevision();
    if (lackedAt != written) {
      KeyValue note = target.get("reading " + KeyText.of(key), key, 0);
      Matcher text = FORM.matcher(note.getValue().toStringUtf8());
      long begun = text.matches() ? Long.parseLong(text.group(1)) : written;
      if (note.getModRevision() == written && begun < written) {
        return begun;
      }
      lackedAt = written;
    }
    return lastButOne(mark);
  }

  /** Older releases write no note. The mark before has to do, unless a compaction removed it. */
  private long lastButOne(KeyValue mark) throws InterruptedException {
    long written = mark.getModRevision();
    try {
      KeyValue before = target.get("reading the previous checkpoint", mark.getKey(), written - 1);
      return before.getVersion() == 0 ? written : before.getModRevision();
    } catch (LostPlaceException e) {
      return written;
    }
  }
}
