package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.rsm.RsmException;

/**
 * Marks a sink's checkpoint as partial: the target also has some changes of the next entry, which
 * is too large for one transaction. The stored form is one line:
 *
 * <pre>
 *   v1 entry=42 done=4096 digest=91c5e0b2 state=complete
 * </pre>
 *
 * <p>The checkpoint itself stays a number, and {@link SinkKeys#state} is {@link
 * SinkKeys#INCOMPLETE} meanwhile, because older releases understand both. They neither update nor
 * delete this record, so it counts only if it was written together with the state key. Whoever
 * starts a new copy thereby supersedes it. Immutable.
 *
 * @param sequence the sequence number of the entry
 * @param done how many of its changes the target has
 * @param digest identifies the list of changes that {@code done} refers to
 * @param state what the state key held before the first step, and holds again after the last
 */
public record PartialEntry(long sequence, int done, int digest, State state) {

  /** The values of the state key. */
  public enum State {
    COMPLETE,
    INCOMPLETE,
    NONE;

    /** Returns the state for a value of the state key, which is empty if the key is absent. */
    public static State of(ByteString value) {
      if (value.isEmpty()) {
        return NONE;
      }
      return value.equals(SinkKeys.COMPLETE) ? COMPLETE : INCOMPLETE;
    }

    /** Returns the value of the state key, which is empty if the key is absent. */
    public ByteString value() {
      return switch (this) {
        case COMPLETE -> SinkKeys.COMPLETE;
        case INCOMPLETE -> SinkKeys.INCOMPLETE;
        case NONE -> ByteString.EMPTY;
      };
    }
  }

  /**
   * What a target has stored.
   *
   * @param entry null if there is no record, or if it is superseded
   * @param writtenAt the mod revision of the record, or 0 if there is none
   */
  public record Stored(PartialEntry entry, long writtenAt) {
    public static final Stored ABSENT = new Stored(null, 0);

    /**
     * Returns whether a target with this checkpoint has only a part of an entry. An older sink may
     * have applied the whole entry since, if the target's limit was raised.
     */
    public boolean isPartialAfter(long checkpoint) {
      return entry != null && entry.sequence > checkpoint;
    }
  }

  /**
   * Reads the record of a log at a revision, where 0 means the current one.
   *
   * @throws RsmException if the record counts, and has an unknown form
   */
  public static Stored read(EtcdCaller target, SinkKeys keys, long revision)
      throws InterruptedException {
    String name = KeyText.of(keys.partial());
    KeyValue stored = target.get("reading " + name, keys.partial(), revision);
    if (stored.getVersion() == 0) {
      return Stored.ABSENT;
    }
    KeyValue state = target.get("reading " + KeyText.of(keys.state()), keys.state(), revision);
    try {
      return of(stored, state);
    } catch (IllegalArgumentException e) {
      throw new RsmException("etcd key %s: %s".formatted(name, e.getMessage()), false, e);
    }
  }

  /**
   * Interprets an existing record together with the state key.
   *
   * @throws IllegalArgumentException if the record counts, and has an unknown form
   */
  public static Stored of(KeyValue stored, KeyValue state) {
    boolean counts = stored.getModRevision() == state.getModRevision();
    return new Stored(
        counts ? parse(stored.getValue().toStringUtf8()) : null, stored.getModRevision());
  }

  /**
   * Parses the stored form.
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static PartialEntry parse(String text) {
    return FieldReader.find(ByteString.copyFromUtf8(text), PartialEntry::readFields)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + text + "' is not a version 1 record of a partial entry"));
  }

  private static PartialEntry readFields(FieldReader fields) {
    return new PartialEntry(
        fields.next("entry").number(),
        fields.next("done").count(),
        fields.next("digest").checksum(),
        fields.next("state").constant(State.class));
  }

  @Override
  public String toString() {
    return new FieldWriter()
        .number("entry", sequence)
        .number("done", done)
        .checksum("digest", digest)
        .constant("state", state)
        .toString();
  }
}
