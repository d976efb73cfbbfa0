package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;

/**
 * Records which connector a log's name belongs to in the source cluster, and the settings that
 * every other source of that name must have. Immutable. The stored form is:
 *
 * <pre>
 *   v1 keys=5d0c1f3a base=1 restore=fail connector=a-to-b-etcd-source
 *   v1 keys=5d0c1f3a base=1 restore=snapshot connector=source-0 shared
 * </pre>
 *
 * <p>The record is ignored if the log's registration key is absent, or was created later.
 *
 * @param connector the name of the connector, or empty for a reader outside of Connect
 * @param keys the digest of the log's key filter, as in a snapshot marker
 * @param baseRevision the setting {@code etcd.base.revision}
 * @param failsOnRestore whether {@code etcd.on.restore} is {@code fail}
 * @param shared whether another connector has read the log too
 */
public record LogOwner(
    String connector, String keys, long baseRevision, boolean failsOnRestore, boolean shared) {
  private enum OnRestore {
    FAIL,
    SNAPSHOT
  }

  /**
   * Returns the current owner of a log, or null if none is recorded. Deleting the registration key
   * ends a log, so a record from before that key was created belongs to an earlier log.
   *
   * @param stored the owner key, with version 0 if it is absent
   * @param registration the key of the {@link LogRegistration}, with version 0 if it is absent
   */
  public static LogOwner of(KeyValue stored, KeyValue registration) {
    boolean current =
        registration.getVersion() > 0
            && stored.getModRevision() >= registration.getCreateRevision();
    return current ? parse(stored.getValue()) : null;
  }

  /** Parses the stored form. Returns null for any other value. */
  public static LogOwner parse(ByteString value) {
    return FieldReader.find(value, LogOwner::read).orElse(null);
  }

  private static LogOwner read(FieldReader fields) {
    String keys = fields.next("keys").digest();
    long base = fields.next("base").number();
    boolean fails = fields.next("restore").constant(OnRestore.class) == OnRestore.FAIL;
    String connector = fields.next("connector").key().toStringUtf8();
    return new LogOwner(connector, keys, base, fails, fields.flag("shared"));
  }

  LogOwner withShared(boolean isShared) {
    return new LogOwner(connector, keys, baseRevision, failsOnRestore, isShared);
  }

  /** Returns the stored form. */
  public ByteString value() {
    return new FieldWriter()
        .text("keys", keys)
        .number("base", baseRevision)
        .constant("restore", failsOnRestore ? OnRestore.FAIL : OnRestore.SNAPSHOT)
        .key("connector", ByteString.copyFromUtf8(connector))
        .flag("shared", shared)
        .value();
  }
}
