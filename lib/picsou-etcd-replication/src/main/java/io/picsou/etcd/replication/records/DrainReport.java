package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.Optional;

/**
 * What a sink task has found in one partition since a command asked for a drain. Immutable.
 *
 * @param last the highest sequence number that the task has read there, or 0
 */
public record DrainReport(State state, long last) {
  /** The first answer of every task, which shows that it reaches the standby. */
  public static final DrainReport READING = new DrainReport(State.READING, 0);

  /** How much the task knows about the end of its partition. */
  public enum State {
    /** The task has not reached the end yet, or its broker does not answer. */
    READING,
    /** A fetch that was sent after the request has reached the end. Only this state is a proof. */
    END,
    /** The last fetch found no record at all, but it may be older than the request. */
    EMPTY,
    /** The worker's consumer does not publish its lag, so the task cannot recognize the end. */
    UNMEASURED
  }

  /** Parses a stored report. Returns nothing for any other value. */
  public static Optional<DrainReport> parse(ByteString value) {
    return FieldReader.find(
        value,
        fields -> new DrainReport(fields.next().constant(State.class), fields.next().number()));
  }

  /** Returns the stored form. */
  public ByteString value() {
    return new FieldWriter().word(FieldWriter.nameOf(state)).word(Long.toString(last)).value();
  }
}
