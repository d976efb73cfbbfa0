package io.picsou.standby.rounds;

import io.picsou.standby.rounds.History.Revision;
import io.picsou.testkit.TcpProxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Replicates from one site to another, with either the instances of a mirror or the replicas of a
 * log. Each instance reaches the target through its own proxies. Killing an instance closes them,
 * so that the target sees the same as after a {@code kill -9}.
 */
abstract class Link implements AutoCloseable {
  final Site from;
  final Site to;
  final Range range;
  private final List<Running> running = new ArrayList<>();
  private final List<Running> killed = new ArrayList<>();
  private boolean replaces;

  private record Running(int number, Instance instance, List<TcpProxy> proxies) {}

  Link(Site from, Site to, Range range) {
    this.from = from;
    this.to = to;
    this.range = range;
  }

  /**
   * Starts an instance.
   *
   * @param number differs among those that run
   * @param target settings of the connection
   */
  abstract Instance open(int number, Map<String, String> target, boolean replaces);

  /** Returns the prefix of the keys that its user must be able to read at the source. */
  abstract String readablePrefix();

  /** Returns the keys that its user may write in the source. */
  String writablePrefix() {
    return LogLink.MARKERS;
  }

  /**
   * Returns whether the checkpoint in this revision of the target says that all keys are copied.
   */
  abstract boolean isCopyComplete(Revision revision);

  /** Requests a snapshot, if this kind of link supports that. */
  void askForSnapshot() {}

  /** Returns whether a foreign write forces the link either to overwrite it or to stop. */
  abstract boolean hasConflict(TargetCheck check);

  /** Returns whether the foreign writes are a valid reason to stop. */
  abstract boolean mayStop(TargetCheck check);

  /**
   * Starts an instance.
   *
   * @param replaced whether it may overwrite foreign keys
   */
  void start(boolean replaced) {
    replaces = replaced;
    List<TcpProxy> proxies = new ArrayList<>();
    for (int member = 0; member < to.cluster.size(); member++) {
      proxies.add(TcpProxy.to(to.replicationPort(member)));
    }
    String target = proxies.stream().map(TcpProxy::endpoint).collect(Collectors.joining(","));
    int number = 0;
    while (isTaken(number)) {
      number++;
    }
    Instance instance = open(number, to.settings(Access.WRITER, target), replaced);
    running.add(new Running(number, instance, proxies));
  }

  private boolean isTaken(int number) {
    return running.stream().anyMatch(each -> each.number() == number);
  }

  boolean replaces() {
    return replaces;
  }

  int instances() {
    return running.size();
  }

  /**
   * Breaks all connections to the target.
   *
   * @param silently whether to drop their packets without closing them, as a router does that has
   *     lost its state
   */
  void disconnect(boolean silently) {
    running.stream()
        .flatMap(each -> each.proxies().stream())
        .forEach(silently ? TcpProxy::freezeAll : TcpProxy::cutAll);
  }

  /** Kills the instance that was started first. */
  void killOne() {
    Running one = running.remove(0);
    one.proxies().forEach(TcpProxy::close);
    killed.add(one);
  }

  void killAll() {
    while (!running.isEmpty()) {
      killOne();
    }
  }

  /** Stops all instances gracefully. */
  void stopAll() {
    running.forEach(each -> each.instance().stop());
    running.forEach(each -> each.proxies().forEach(TcpProxy::close));
    running.clear();
  }

  /** Returns why replication has stopped, or null if an instance is still running. */
  Throwable failure() {
    boolean allEnded = running.stream().allMatch(each -> each.instance().failure() != null);
    return allEnded && !running.isEmpty() ? running.get(0).instance().failure() : null;
  }

  /** Returns whether a running instance has logged this text. */
  boolean hasLogged(String text) {
    return messages().stream().anyMatch(line -> line.contains(text));
  }

  /** Returns the messages and failures of the running instances. */
  List<String> messages() {
    List<String> messages = new ArrayList<>();
    for (Running each : running) {
      messages.addAll(each.instance().messages());
      if (each.instance().failure() != null) {
        messages.add(each.instance().failure().toString());
      }
    }
    return messages;
  }

  @Override
  public void close() {
    killAll();
    killed.forEach(each -> each.instance().stop());
  }
}
