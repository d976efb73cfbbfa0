package io.picsou.rsm.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a log begin in a busy target. An applier that takes over looks for writes of others from the
 * last mark but one. The first mark has none before it, so it holds only if nobody has written any
 * key meanwhile. In a busy target that never happens. There the first transaction notes instead up
 * to which revision its applier has looked, as {@code v1 REVISION}. Not thread-safe.
 */
final class FirstMark {
  /** Behind the prefix of marks. */
  private static final String NOTES = "begun/";

  private static final Pattern NOTE = Pattern.compile("v1 (\\d{1,18})");

  private final EtcdCaller target;
  private final TargetWriter writer;
  private final ByteString key;
  private boolean refused;

  /** The revision of the mark whose note was read, so that a repeated call does not ask again. */
  private long readAt;

  FirstMark(EtcdConfig config, EtcdCaller target, TargetWriter writer, String log) {
    this.target = target;
    this.writer = writer;
    this.key = ByteString.copyFromUtf8(config.appliedPrefix() + NOTES + log);
  }

  /** A write of others has made a transaction fail. */
  void refused() {
    refused = true;
  }

  /** Whether the next transaction is the first one, and cannot wait for a quiet moment. */
  boolean isContended() {
    return refused && writer.mark().getVersion() == 0;
  }

  /** What the next transaction has to write beside its changes. */
  List<RequestOp> save() {
    return isContended()
        ? List.of(Changes.operation(key, ByteString.copyFromUtf8("v1 " + writer.known())))
        : List.of();
  }

  /** Has the writer look on from where the applier of the first mark has stopped. */
  void takeOver() throws InterruptedException {
    KeyValue mark = writer.mark();
    if (mark.getVersion() != 1 || mark.getModRevision() == readAt) {
      return;
    }
    KeyValue note = target.get("reading where the log began", key, 0);
    readAt = mark.getModRevision();
    Matcher text = NOTE.matcher(note.getValue().toStringUtf8());
    if (note.getModRevision() == readAt && text.matches()) {
      writer.lookFrom(Long.parseLong(text.group(1)));
    }
  }
}
