package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a sink task has found in one partition since a command asked for a drain. Immutable.
 *
 * @param last the highest sequence number that the task has read there, or 0
 */
public record DrainReport(State state, long last) {
  /** The first answer of every task, which shows that it reaches the standby. */
  public static final DrainReport READING = new DrainReport(State.READING, 0);

  private static final Pattern FORM =
      Pattern.compile("v1 (reading|end|empty|unmeasured) (\\d{1,18})");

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
    Matcher form = FORM.matcher(value.toStringUtf8());
    if (!form.matches()) {
      return Optional.empty();
    }
    State state = State.valueOf(form.group(1).toUpperCase(Locale.ROOT));
    return Optional.of(new DrainReport(state, Long.parseLong(form.group(2))));
  }

  /** Returns the stored form. */
  public ByteString value() {
    return ByteString.copyFromUtf8("v1 " + state.name().toLowerCase(Locale.ROOT) + " " + last);
  }
}
