package io.picsou.rsm.etcd.rounds;

import io.picsou.rsm.etcd.CuttingProxy;
import io.picsou.rsm.etcd.rounds.History.Revision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What carries changes from one site to another: instances of a mirror, or replicas of a log. Each
 * reaches the target by lines of its own. To kill one, its lines are cut for good: then the target
 * sees what it would see after a {@code kill -9}.
 */
abstract class Link implements AutoCloseable {
  final Site from;
  final Site to;
  final Range range;
  private final List<Running> running = new ArrayList<>();
  private final List<Running> killed = new ArrayList<>();
  private boolean replaces;

  private record Running(int number, Instance instance, List<CuttingProxy> lines) {}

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

  /** The beginning of the keys that its user has to read at the source. */
  abstract String read();

  /** Whether a revision of the target that has a mark leaves no keys to copy. */
  abstract boolean isWhole(Revision marked);

  /** Has all keys copied again, if an operator can ask for that. */
  void askForSnapshot() {}

  /**
   * Whether it cannot leave things as they are: it has to replace what others wrote, or to stop.
   */
  abstract boolean isDisturbed(TargetCheck check);

  /** Whether what others wrote is a reason to stop. */
  abstract boolean mayStop(TargetCheck check);

  /**
   * Starts an instance.
   *
   * @param replaced whether it may replace what others wrote
   */
  void start(boolean replaced) {
    replaces = replaced;
    List<CuttingProxy> lines = new ArrayList<>();
    for (int member = 0; member < to.cluster.size(); member++) {
      try {
        lines.add(new CuttingProxy(to.cluster.port(member), 0));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    String target = lines.stream().map(CuttingProxy::endpoint).collect(Collectors.joining(","));
    int number = 0;
    while (isTaken(number)) {
      number++;
    }
    Instance instance = open(number, to.settings(Access.WRITER, target), replaced);
    running.add(new Running(number, instance, lines));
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
   * All connections to the target break.
   *
   * @param silently without a sign, as behind a router that has forgotten them
   */
  void disconnect(boolean silently) {
    running.stream()
        .flatMap(each -> each.lines().stream())
        .forEach(silently ? CuttingProxy::freezeAll : CuttingProxy::cutAll);
  }

  /** Kills the instance that was started first. */
  void killOne() {
    Running one = running.remove(0);
    one.lines().forEach(CuttingProxy::close);
    killed.add(one);
  }

  void killAll() {
    while (!running.isEmpty()) {
      killOne();
    }
  }

  /** Ends all instances as a user does. */
  void stopAll() {
    running.forEach(each -> each.instance().stop());
    running.forEach(each -> each.lines().forEach(CuttingProxy::close));
    running.clear();
  }

  /** Why nothing is carried any more; null if an instance goes on. */
  Throwable failure() {
    boolean allEnded = running.stream().allMatch(each -> each.instance().failure() != null);
    return allEnded && !running.isEmpty() ? running.get(0).instance().failure() : null;
  }

  /** Whether a running instance told its user something. */
  boolean says(String text) {
    return said().stream().anyMatch(line -> line.contains(text));
  }

  /** What the running instances told their users, and why some have ended. */
  List<String> said() {
    List<String> said = new ArrayList<>();
    for (Running each : running) {
      said.addAll(each.instance().said());
      if (each.instance().failure() != null) {
        said.add(each.instance().failure().toString());
      }
    }
    return said;
  }

  @Override
  public void close() {
    killAll();
    killed.forEach(each -> each.instance().stop());
  }
}
