package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records how far replication has got with writing the old keys of a bumped standby again. It is
 * written together with these keys, and mod revisions only rise, so it stays true after a takeover,
 * a restore or a promotion. The stored form is {@code v1 keys=5d0c1f3a above=500000000000
 * state=writing reserve=0 done=1200 foreign=0 next=/app/17%00}.
 *
 * @param keys the digest of the range
 * @param floor the {@link RevisionFloor} that is recorded at the end
 * @param reserve the bytes that a promotion needs for the leased keys
 * @param done how many keys precede the next one
 * @param foreign how many of those keep a lower mod revision, because they belong to other clients
 * @param next the first key that the current pass has not reached
 */
public record RewriteRecord(
    String keys, long floor, State state, long reserve, long done, long foreign, ByteString next) {
  private static final Pattern FORM =
      Pattern.compile(
          "v1 keys=([0-9a-f]{8}) above=(\\d{1,18}) state=(measuring|writing|waiting|finished)"
              + " reserve=(\\d{1,18}) done=(\\d{1,18}) foreign=(\\d{1,18}) next=(\\S*)");

  /** What replication does next. */
  public enum State {
    /** A first pass adds up the reserve. */
    MEASURING,
    /** A second pass writes the keys. */
    WRITING,
    /** That pass waits for room in the quota. */
    WAITING,
    /** That pass has ended, but foreign keys rule out a floor. */
    FINISHED
  }

  public RewriteRecord in(State nextState) {
    return new RewriteRecord(keys, floor, nextState, reserve, done, foreign, next);
  }

  /** Returns the record after a page that ends with the given key. */
  public RewriteRecord after(
      ByteString lastKey, long pageKeys, long foreignKeys, long moreReserve) {
    return new RewriteRecord(
        keys,
        floor,
        state,
        reserve + moreReserve,
        done + pageKeys,
        foreign + foreignKeys,
        KeyInterval.after(lastKey));
  }

  /** Returns the record at the beginning of the second pass. */
  public RewriteRecord beginWriting() {
    return new RewriteRecord(keys, floor, State.WRITING, reserve, 0, 0, ByteString.EMPTY);
  }

  public ByteString encode() {
    return ByteString.copyFromUtf8(
        "v1 keys=%s above=%s state=%s reserve=%s done=%s foreign=%s next=%s"
            .formatted(
                keys,
                floor,
                state.name().toLowerCase(Locale.ROOT),
                reserve,
                done,
                foreign,
                KeyText.of(next)));
  }

  /** Returns whether a value has the form of a record. */
  public static boolean isRecord(ByteString value) {
    return FORM.matcher(value.toStringUtf8()).matches();
  }

  /** Returns null unless the key holds a record that this cluster has written for the range. */
  public static RewriteRecord parse(KeyValue stored, KeyIntervals range) {
    Matcher form = FORM.matcher(stored.getValue().toStringUtf8());
    if (!form.matches()
        || !form.group(1).equals(range.digest())
        || Long.parseLong(form.group(2)) >= stored.getModRevision()) {
      return null;
    }
    try {
      return new RewriteRecord(
          form.group(1),
          Long.parseLong(form.group(2)),
          State.valueOf(form.group(3).toUpperCase(Locale.ROOT)),
          Long.parseLong(form.group(4)),
          Long.parseLong(form.group(5)),
          Long.parseLong(form.group(6)),
          KeyText.parse(form.group(7)));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
