package io.picsou.standby.pair.planner;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The time, and what a command has done for its goal so far. Connect's status lags behind a change,
 * so the planner would otherwise repeat it. All times have the same arbitrary origin. Immutable.
 *
 * @param first the observation before any call
 * @param calls the last call of each operation for each connector, in the order in which they ended
 * @param progressedAt when the standby's side last applied or received an entry
 */
public record Journal(
    LinkState first,
    List<Completed> calls,
    Duration startedAt,
    Duration progressedAt,
    Duration now) {
  /**
   * A call that the workers have answered.
   *
   * @param answer the result of a check, and false for other operations
   */
  public record Completed(Call call, boolean answer, Duration at) {
    boolean is(Operation operation, ConnectorRole role) {
      return call.operation() == operation && call.role() == role;
    }
  }

  /** Returns the journal of a new goal. */
  public static Journal begin(LinkState first, Duration now) {
    return new Journal(first, List.of(), now, now, now);
  }

  /** Returns the journal at a later time. */
  public Journal at(Duration later, boolean hasProgressed) {
    return new Journal(first, calls, startedAt, hasProgressed ? later : progressedAt, later);
  }

  /** Returns the journal with one more call. */
  public Journal with(Call call, boolean answer, Duration at) {
    List<Completed> all = new ArrayList<>(calls);
    all.removeIf(each -> each.is(call.operation(), call.role()));
    all.add(new Completed(call, answer, at));
    return new Journal(first, List.copyOf(all), startedAt, progressedAt, at);
  }

  boolean has(Operation operation, ConnectorRole role) {
    return find(operation, role).isPresent();
  }

  /** Returns whether a check was made, and its answer was yes. */
  boolean confirms(Operation check, ConnectorRole role) {
    return find(check, role).map(Completed::answer).orElse(false);
  }

  /** Returns the part after a call, which must have been made. */
  Journal after(Operation operation, ConnectorRole role) {
    Completed call = find(operation, role).orElseThrow();
    List<Completed> later = calls.subList(calls.indexOf(call) + 1, calls.size());
    return new Journal(
        first, later, call.at(), Collections.max(List.of(progressedAt, call.at())), now);
  }

  boolean hasLasted(Duration time) {
    return now.minus(startedAt).compareTo(time) >= 0;
  }

  boolean isIdleFor(Duration time) {
    return now.minus(progressedAt).compareTo(time) >= 0;
  }

  private Optional<Completed> find(Operation operation, ConnectorRole role) {
    return calls.stream().filter(each -> each.is(operation, role)).findAny();
  }
}
