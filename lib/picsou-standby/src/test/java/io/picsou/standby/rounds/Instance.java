package io.picsou.standby.rounds;

import java.util.List;

/**
 * One of several processes that replicate to a target. In these tests it consists of one or two
 * threads.
 */
interface Instance {
  /** Returns why it has failed, or null if it is running. */
  Throwable failure();

  /** Returns the messages that it has logged for the operator. */
  List<String> messages();

  /** Stops it, and waits until it has stopped. */
  void stop();
}
