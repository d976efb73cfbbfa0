package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;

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
    return new FieldWriter()
        .text("keys", keys)
        .number("above", floor)
        .constant("state", state)
        .number("reserve", reserve)
        .number("done", done)
        .number("foreign", foreign)
        .key("next", next)
        .value();
  }

  /** Returns whether a value has the form of a record. */
  public static boolean isRecord(ByteString value) {
    return FieldReader.find(value, RewriteRecord::read).isPresent();
  }

  /** Returns null unless the key holds a record that this cluster has written for the range. */
  public static RewriteRecord parse(KeyValue stored, KeyIntervals range) {
    return FieldReader.find(stored.getValue(), RewriteRecord::read)
        .filter(found -> found.keys.equals(range.digest()) && found.floor < stored.getModRevision())
        .orElse(null);
  }

  private static RewriteRecord read(FieldReader fields) {
    return new RewriteRecord(
        fields.next("keys").digest(),
        fields.next("above").number(),
        fields.next("state").constant(State.class),
        fields.next("reserve").number(),
        fields.next("done").number(),
        fields.next("foreign").number(),
        fields.next("next").key());
  }
}
