package io.picsou.transport.peer;

import io.picsou.core.protocol.Peer;
import io.picsou.transport.Wire;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntPredicate;

/**
 * A sender's declaration that its log ends, and the receivers' answers (docs/protocol.md, "The end
 * of a log"). Only the driver thread may use this class, unless a method says otherwise.
 *
 * <p>The sender repeats the declaration on each connection, and withdraws it if the log grows. It
 * waits for all connected receivers, so that a lagging one can catch up. It also waits for the
 * receivers that it has never reached, during its first connect timeout and until it has reached
 * one. Until any receiver has confirmed an end, it also waits for those that have left without a
 * complete copy.
 */
public final class EndDeclaration {
  /** The reason is null once the receivers have confirmed the end. */
  private record Outcome(OptionalLong end, String reason) {}

  private final Collection<RemotePeer> receivers;
  private final Map<Peer, Wire.LogEnd> answers = new HashMap<>();
  private final IntPredicate mayHaveFinished;
  private boolean wasConfirmed;
  private OptionalLong end = OptionalLong.empty();
  private volatile Outcome outcome = new Outcome(end, null);

  /**
   * @param mayHaveFinished selects the receivers whose copies other senders may have completed
   */
  EndDeclaration(Collection<RemotePeer> receivers, IntPredicate mayHaveFinished) {
    this.mayHaveFinished = mayHaveFinished;
    this.receivers = receivers;
  }

  /** Declares the last entry of the log. An empty value withdraws the declaration. */
  public void set(OptionalLong last) {
    if (!last.equals(end)) {
      end = last;
      receivers.forEach(this::send);
    }
  }

  void onConnected(RemotePeer receiver) {
    if (end.isPresent()) {
      send(receiver);
    }
  }

  private void send(RemotePeer receiver) {
    answers.remove(receiver.peer());
    Wire.LogEnd.Builder declaration = Wire.LogEnd.newBuilder();
    end.ifPresent(declaration::setLast);
    receiver.send(declaration.build());
  }

  /** Ignores an answer that goes back, so that a Byzantine receiver cannot feign progress. */
  void onAnswer(Peer receiver, Wire.LogEnd answer) {
    if (end.equals(OptionalLong.of(answer.getLast()))) {
      wasConfirmed |= answer.getConfirmed();
      answers.merge(
          receiver, answer, (old, next) -> next.getDurable() >= old.getDurable() ? next : old);
    }
  }

  /**
   * Publishes which receivers have yet to confirm the end.
   *
   * @param inGracePeriod whether receivers may be running that the sender has not reached yet
   */
  void update(boolean inGracePeriod) {
    if (end.isEmpty() && outcome.end().isEmpty()) {
      return;
    }
    // Without any receiver, nothing shows that a copy is complete.
    boolean awaitsNewcomers =
        inGracePeriod || receivers.stream().noneMatch(RemotePeer::wasEverConnected);
    List<String> waiting = new ArrayList<>();
    for (RemotePeer receiver : receivers) {
      Wire.LogEnd answer = answers.getOrDefault(receiver.peer(), Wire.LogEnd.getDefaultInstance());
      boolean isExcused =
          !receiver.isConnected()
              && (wasConfirmed || mayHaveFinished.test(receiver.peer().replica()));
      boolean isAwaited =
          receiver.wasEverConnected() ? receiver.confirmsEnd() && !isExcused : awaitsNewcomers;
      if (isAwaited && !answer.getConfirmed()) {
        waiting.add(receiver.peer() + " " + describe(answer));
      }
    }
    outcome = new Outcome(end, waiting.isEmpty() ? null : String.join(", and ", waiting));
  }

  private static String describe(Wire.LogEnd answer) {
    if (!answer.hasLast()) {
      return "has not confirmed the end of the log";
    }
    return answer.getDurable() < answer.getLast()
        ? "has the entries up to %s of %s".formatted(answer.getDurable(), answer.getLast())
        : "has a copy that has failed, differs from this log, or continues after its last entry, "
            + answer.getLast();
  }

  /** Returns why an end is not confirmed yet, or null if it is. Any thread may call this. */
  public String unconfirmed(OptionalLong last) {
    Outcome current = outcome;
    return last.isPresent() && last.equals(current.end())
        ? current.reason()
        : "the sender has not declared the end of its log yet";
  }
}
