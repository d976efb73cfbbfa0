package io.picsou.etcd.replication.conflict;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.List;

/**
 * The format of echo entries, which two-way replication uses to resolve conflicts.
 *
 * <p>A source normally leaves out the changes that a sink has applied to its cluster. In two-way
 * replication, it sends some of them back as an echo. The {@link TwoWayConflictResolver} on the
 * other side uses the echo to repair keys that both clusters changed concurrently.
 *
 * <p>An echo has the header {@link #HEADER}, whose value names the <em>author</em>: the log whose
 * changes are echoed. Its payload puts one key, the author's checkpoint key, with the changes
 * encoded as an {@link EtcdRevision} in the value. Appliers that do not know the header ignore the
 * entry, because that key is reserved.
 *
 * <p>The receiver only compares the values. If they are large, each is therefore replaced by its
 * SHA-256 digest, and the header is {@link #HEADER_OF_DIGESTS}.
 */
public final class Echo {
  static final String HEADER = "picsou.echo";
  static final String HEADER_OF_DIGESTS = "picsou.echo.digests";

  /** The maximum total size of changes that are sent without digests. */
  private static final int MAX_PLAIN_BYTES = 1 << 10;

  private Echo() {}

  /**
   * Returns whether the changes of a log lose against concurrent changes of the other log. The name
   * that sorts last wins.
   */
  public static boolean losesConflictsTo(String log, String other) {
    return log.compareTo(other) < 0;
  }

  /**
   * Selects which of the other log's changes a log echoes: all of them if it loses conflicts to
   * that log, and otherwise only the deletions.
   */
  public static List<Operation> select(String log, String other, List<Operation> changes) {
    if (other == null || log.equals(other)) {
      return List.of();
    }
    return changes.stream().filter(each -> each.deletes() || losesConflictsTo(log, other)).toList();
  }

  /**
   * Returns the name of the log whose checkpoint the operation writes, or null if it writes no
   * checkpoint.
   */
  public static String author(Operation checkpoint, ByteString appliedPrefix) {
    return checkpoint.deletes() || !ReservedKeys.isSequence(checkpoint.value())
        ? null
        : checkpoint.key().substring(appliedPrefix.size()).toStringUtf8();
  }

  private static boolean needsDigests(List<Operation> changes) {
    return changes.stream().mapToLong(Operation::bytes).sum() > MAX_PLAIN_BYTES;
  }

  /** Returns the headers of an echo entry. */
  public static List<Header> headers(String author, List<Operation> changes) {
    String name = needsDigests(changes) ? HEADER_OF_DIGESTS : HEADER;
    return List.of(new Header(name, author.getBytes(UTF_8)));
  }

  /** Returns the payload of an echo entry. */
  public static EtcdRevision wrap(ByteString checkpoint, List<Operation> changes) {
    List<Operation> sent =
        needsDigests(changes) ? changes.stream().map(Echo::digest).toList() : changes;
    ByteString value = ByteString.copyFrom(new EtcdRevision(sent).encode());
    return new EtcdRevision(List.of(Operation.put(checkpoint, value)));
  }

  /** Returns the author of an echo entry, or null if the entry is not an echo. */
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

  /** Returns whether an echoed change puts this value, which it may carry as a digest. */
  static boolean puts(Operation change, ByteString value) {
    return !change.deletes()
        && (change.value().equals(value) || change.value().equals(sha256(value)));
  }

  /**
   * Reverses {@link #wrap}.
   *
   * @throws IllegalArgumentException if the payload has any other form
   */
  public static EtcdRevision unwrap(EtcdRevision payload) {
    List<Operation> operations = payload.operations();
    if (operations.size() != 1 || operations.get(0).deletes()) {
      throw new IllegalArgumentException("its header " + HEADER + " does not fit its payload");
    }
    return EtcdRevision.decode(operations.get(0).value().toByteArray());
  }
}
