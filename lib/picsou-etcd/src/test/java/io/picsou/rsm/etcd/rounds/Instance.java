package io.picsou.rsm.etcd.rounds;

import java.util.List;

/** One of several processes that carry changes to a target; here it is a thread or two. */
interface Instance {
  /** Why it has ended by itself; null if it goes on. */
  Throwable failure();

  /** What it told its user. */
  List<String> said();

  /** Ends it, and waits until it has ended. */
  void stop();
}
