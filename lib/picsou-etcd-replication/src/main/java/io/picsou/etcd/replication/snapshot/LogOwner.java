package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records which connector a log's name belongs to in the source cluster, and the settings that
 * every other source of that name must have. Immutable. The stored form is:
 *
 * <pre>
 *   v1 keys=5d0c1f3a base=1 restore=fail connector=a-to-b-etcd-source
 *   v1 keys=5d0c1f3a base=1 restore=snapshot connector=source-0 shared
 * </pre>
 *
 * @param connector the name of the connector, or empty for a reader outside of Connect
 * @param keys the digest of the log's key filter, as in a snapshot marker
 * @param baseRevision the setting {@code etcd.base.revision}
 * @param failsOnRestore whether {@code etcd.on.restore} is {@code fail}
 * @param shared whether another connector has read the log too
 */
public record LogOwner(
    String connector, String keys, long baseRevision, boolean failsOnRestore, boolean shared) {
  private static final Pattern FORMAT =
      Pattern.compile(
          "v1 keys=(?<keys>[0-9a-f]{8}) base=(?<base>[0-9]{1,18}) restore=(?<restore>fail|snapshot)"
              + " connector=(?<connector>[!-~]*)(?<shared> shared)?");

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
    Matcher matcher = FORMAT.matcher(value.toStringUtf8());
    if (!matcher.matches()) {
      return null;
    }
    try {
      return new LogOwner(
          KeyText.parse(matcher.group("connector")).toStringUtf8(),
          matcher.group("keys"),
          Long.parseLong(matcher.group("base")),
          matcher.group("restore").equals("fail"),
          matcher.group("shared") != null);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  LogOwner withShared(boolean isShared) {
    return new LogOwner(connector, keys, baseRevision, failsOnRestore, isShared);
  }

  /** Returns the stored form. */
  public ByteString value() {
    return ByteString.copyFromUtf8(
        "v1 keys=%s base=%s restore=%s connector=%s%s"
            .formatted(
                keys,
                baseRevision,
                failsOnRestore ? "fail" : "snapshot",
                KeyText.of(ByteString.copyFromUtf8(connector)),
                shared ? " shared" : ""));
  }
}
