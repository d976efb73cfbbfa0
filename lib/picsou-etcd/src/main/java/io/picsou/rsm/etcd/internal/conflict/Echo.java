package io.picsou.rsm.etcd.internal.conflict;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.util.List;

/**
 * What the applier of another log changed in the source. Where two clusters feed each other, they
 * send some of that back, so that {@link TwoWayConflictResolver} can put keys right that both have
 * changed.
 *
 * <p>The entry has the header {@link #HEADER} with the other log's id. Its payload puts one key,
 * the other log's applied mark, and the value is what was changed, encoded as an {@link
 * EtcdRevision}. Appliers that do not know the header leave such keys out.
 *
 * <p>Values are only there to be recognized. Long ones do not travel once more: if there are any,
 * the header is {@link #HEADER_OF_DIGESTS}, and each value is the SHA-256 of the real one.
 */
public final class Echo {
  static final String HEADER = "picsou.echo";
  static final String HEADER_OF_DIGESTS = "picsou.echo.digests";

  /** How long all values may be that are sent as they are. */
  private static final int MOST_BYTES = 1 << 10;

  private Echo() {}

  /**
   * Whether a log's changes are given up for those that another log's cluster made at the same
   * time.
   */
  public static boolean givesWay(String log, String other) {
    return log.compareTo(other) < 0;
  }

  /** What a log sends back of another's changes: all if it gives way to them, else deletions. */
  public static List<Operation> of(String log, String other, List<Operation> changes) {
    if (other == null || log.equals(other)) {
      return List.of();
    }
    return changes.stream().filter(each -> each.deletes() || givesWay(log, other)).toList();
  }

  /** The log whose applier wrote a mark; null if the operation does something else. */
  public static String author(Operation mark, ByteString marks) {
    return mark.deletes() || !ReservedKeys.isSequence(mark.value())
        ? null
        : mark.key().substring(marks.size()).toStringUtf8();
  }

  private static boolean isLong(List<Operation> changes) {
    return changes.stream().mapToLong(Operation::bytes).sum() > MOST_BYTES;
  }

  /** The headers of an entry that sends changes back. */
  public static List<Header> headers(String author, List<Operation> changes) {
    String name = isLong(changes) ? HEADER_OF_DIGESTS : HEADER;
    return List.of(new Header(name, author.getBytes(UTF_8)));
  }

  /** The payload of an entry that sends changes back. */
  public static EtcdRevision wrap(ByteString mark, List<Operation> changes) {
    List<Operation> sent = isLong(changes) ? changes.stream().map(Echo::digest).toList() : changes;
    ByteString value = ByteString.copyFrom(new EtcdRevision(sent).encode());
    return new EtcdRevision(List.of(Operation.put(mark, value)));
  }

  /** The log whose applier made the changes that an entry sends back; null if it sends none. */
  public static String author(Entry entry) {
    for (Header header : entry.headers()) {
      if (header.name().startsWith(HEADER) && header.value() != null) {
        return new String(header.value(), UTF_8);
      }
    }
    return null;
  }

  private static Operation digest(Operation change) {
    return change.deletes() ? change : Operation.put(change.key(), sha256(change.value()));
  }

  private static ByteString sha256(ByteString value) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(value.asReadOnlyByteBuffer()).asBytes());
  }

  /** Whether a change that was sent back puts a value. */
  static boolean puts(Operation change, ByteString value) {
    return !change.deletes()
        && (change.value().equals(value) || change.value().equals(sha256(value)));
  }

  /** The reverse of {@link #wrap}; refuses a payload of another form. */
  public static EtcdRevision unwrap(EtcdRevision payload) {
    List<Operation> operations = payload.operations();
    if (operations.size() != 1 || operations.get(0).deletes()) {
      throw new IllegalArgumentException("its header " + HEADER + " does not fit its payload");
    }
    return EtcdRevision.decode(operations.get(0).value().toByteArray());
  }
}
