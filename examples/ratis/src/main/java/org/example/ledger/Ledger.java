package org.example.ledger;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The replicated state: four accounts. Transfers are not idempotent, and a count and a hash reveal
 * any that was lost, repeated or reordered.
 *
 * <p>The commands are {@code PAY from to amount}, {@code STATE numbers...} and {@code NOOP}.
 */
final class Ledger {
  static final int ACCOUNTS = 4;
  private static final int COUNT = ACCOUNTS;
  private static final int HASH = ACCOUNTS + 1;

  private long[] state = new long[ACCOUNTS + 2];

  /** The last entry of the other group that was applied. It is part of the replicated state. */
  private long checkpoint;

  Ledger(long checkpoint) {
    this.checkpoint = checkpoint;
  }

  void execute(String command) {
    long[] numbers = Arrays.stream(command.split(" ")).skip(1).mapToLong(Long::parseLong).toArray();
    if (isSnapshot(command)) {
      state = numbers;
    } else if (command.startsWith("PAY ")) {
      state[(int) numbers[0]] -= numbers[2];
      state[(int) numbers[1]] += numbers[2];
      state[COUNT]++;
      state[HASH] = state[HASH] * 31 + command.hashCode();
    }
  }

  /**
   * Executes an entry of the other group, unless it is a duplicate. Three appliers propose every
   * entry, and repeat it after a timeout, so only the state machine can tell.
   */
  void copy(long sequence, String command) {
    if (sequence == checkpoint + 1 || (sequence > checkpoint && isSnapshot(command))) {
      execute(command);
      checkpoint = sequence;
    }
  }

  long checkpoint() {
    return checkpoint;
  }

  /** Returns the command that restores the balances, the count and the hash. */
  String snapshot() {
    return Arrays.stream(state)
        .mapToObj(Long::toString)
        .collect(Collectors.joining(" ", "STATE ", ""));
  }

  static boolean isSnapshot(String command) {
    return command.startsWith("STATE ");
  }
}
