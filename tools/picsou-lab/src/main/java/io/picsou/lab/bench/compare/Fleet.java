package io.picsou.lab.bench.compare;

import com.fasterxml.jackson.core.type.TypeReference;
import io.picsou.common.Timer;
import io.picsou.lab.bench.replica.HostPlan;
import io.picsou.lab.bench.replica.HostSample;
import io.picsou.lab.bench.replica.ReplicaHost;
import io.picsou.lab.bench.replica.ReplicaReport;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.testkit.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The processes that host the replicas of one run. Not thread-safe. */
final class Fleet implements AutoCloseable {
  /**
   * The heap of each replica, provided that all replicas together fit into half of the machine's
   * memory.
   */
  private static final long REPLICA_MEGABYTES = 512;

  private static final long MIN_REPLICA_MEGABYTES = 256;

  /** The name under which a process that hosts replicas of both clusters is reported. */
  private static final String BOTH = "replicas";

  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 100;

  private static final TypeReference<Boolean> CONNECTED = new TypeReference<>() {};
  private static final TypeReference<ReplicaHost.Done> DONE = new TypeReference<>() {};
  private static final TypeReference<HostSample> SAMPLE = new TypeReference<>() {};
  private static final TypeReference<List<ReplicaReport>> REPORTS = new TypeReference<>() {};

  private final Map<HostProcess, String> hosts = new LinkedHashMap<>();
  private final List<RolePlan> roles = new ArrayList<>();

  private Fleet() {}

  /**
   * Starts the processes, and waits until their replicas are connected.
   *
   * @param main {@code ReplicaHost} or the main class of the {@code picsou} command
   */
  static Fleet start(
      List<RolePlan> roles, CompareOptions.Hosting hosting, Sites sites, Class<?> main, Path output)
      throws IOException, InterruptedException {
    Fleet fleet = new Fleet();
    try {
      for (List<RolePlan> group : groups(roles, hosting.each())) {
        RolePlan first = group.get(0);
        String name = hosting.each() ? first.name() : BOTH;
        Host place = sites.replica(first.cluster(), first.replica());
        HostProcess host =
            HostProcess.start(name, place, java(hosting, count(group), count(roles)), main, output);
        fleet.add(host, hosting.each() ? first.cluster() : BOTH, group);
      }
      fleet.awaitDone();
      fleet.awaitConnections();
      return fleet;
    } catch (IOException | InterruptedException | RuntimeException e) {
      fleet.close();
      throw e;
    }
  }

  /** Entries for an unconnected receiver are dropped, and a baseline needs long to resend them. */
  private void awaitConnections() throws IOException, InterruptedException {
    Timer deadline = Timer.start(CONNECT_TIMEOUT);
    for (HostProcess host : hosts.keySet()) {
      host.send("connected");
      while (!host.answer(CONNECTED)) {
        if (deadline.isExpired()) {
          throw new IOException(
              "the senders did not reach all receivers within "
                  + CONNECT_TIMEOUT.toSeconds()
                  + " s");
        }
        Thread.sleep(POLL_MILLIS);
        host.send("connected");
      }
    }
  }

  private void add(HostProcess host, String side, List<RolePlan> group) throws IOException {
    hosts.put(host, side);
    roles.addAll(group);
    host.open(new HostPlan(group));
  }

  private static long count(List<RolePlan> roles) {
    return roles.stream().map(RolePlan::name).distinct().count();
  }

  /**
   * Returns the JVM options of one process, including its heap size.
   *
   * @param replicas the number of replicas in this process
   * @param all the number of replicas on the machine
   */
  static List<String> java(CompareOptions.Hosting hosting, long replicas, long all) {
    long fair = Environment.totalMegabytes() / 2 / all;
    long each = Math.max(MIN_REPLICA_MEGABYTES, Math.min(REPLICA_MEGABYTES, fair));
    List<String> options = new ArrayList<>(hosting.java());
    options.add("-Xmx" + replicas * each + "m");
    return options;
  }

  private static List<List<RolePlan>> groups(List<RolePlan> all, boolean each) {
    Map<String, List<RolePlan>> groups = new TreeMap<>();
    for (RolePlan role : all) {
      String group = each ? role.name() : BOTH;
      groups.computeIfAbsent(group, name -> new ArrayList<>()).add(role);
    }
    return new ArrayList<>(groups.values());
  }

  /** Returns all roles, in the order in which samples and reports list them. */
  List<RolePlan> roles() {
    return roles;
  }

  void start(long originNanos) throws IOException, InterruptedException {
    send("start " + originNanos);
    awaitDone();
  }

  void pause() throws IOException, InterruptedException {
    send("pause");
    awaitDone();
  }

  void stopFirstSender() throws IOException, InterruptedException {
    send("stop A0");
    awaitDone();
  }

  /** Lets the paused senders continue up to the given sequence of each link. */
  void finish(long[] last) throws IOException, InterruptedException {
    StringBuilder command = new StringBuilder("finish");
    for (long entry : last) {
      command.append(' ').append(entry);
    }
    send(command.toString());
    awaitDone();
  }

  FleetSample sample() throws IOException, InterruptedException {
    send("sample");
    FleetSample sample = new FleetSample(roles);
    for (Map.Entry<HostProcess, String> host : hosts.entrySet()) {
      sample.add(host.getValue(), host.getKey().answer(SAMPLE));
    }
    return sample;
  }

  List<ReplicaReport> report() throws IOException, InterruptedException {
    send("report");
    List<ReplicaReport> reports = new ArrayList<>();
    for (HostProcess host : hosts.keySet()) {
      reports.addAll(host.answer(REPORTS));
    }
    return reports;
  }

  private void send(String command) throws IOException {
    for (HostProcess host : hosts.keySet()) {
      host.send(command);
    }
  }

  private void awaitDone() throws IOException, InterruptedException {
    for (HostProcess host : hosts.keySet()) {
      host.answer(DONE);
    }
  }

  @Override
  public void close() {
    hosts.keySet().forEach(HostProcess::requestStop);
    hosts.keySet().forEach(HostProcess::close);
  }
}
