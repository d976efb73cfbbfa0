package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.compare.ClusterOptions;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Target;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.compare.Contenders;
import io.picsou.lab.bench.grid.PointResult.Kind;
import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.lab.bench.replica.FaultMode;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One system with one set of parameters. It is measured once, even if several graphs show it.
 *
 * @param system its name in {@link Contenders}
 * @param replicas the size of each cluster
 * @param bytes the size of every payload
 * @param phi the length of the φ-list in entries, or null for the connectors' default
 * @param stake the stake of replica 0 in each cluster; the others have a stake of 1
 * @param faults the behavior of replicas with index mod 3 = 2
 * @param load the entries per second that the source commits, or 0 for as many as possible
 * @param limits the limits of the network, or {@link Limits#NONE}
 */
public record Point(
    String system,
    Application application,
    int replicas,
    int bytes,
    Integer phi,
    long stake,
    FaultMode faults,
    double load,
    Limits limits) {

  /** The largest cluster size in the paper's evaluation. */
  private static final int MAX_MEASURED_REPLICAS = 19;

  /** Returns a point with the file workload, no faults and the connectors' default settings. */
  public static Point of(String system, int replicas, int bytes) {
    return new Point(
        system, Application.FILE, replicas, bytes, null, 1, FaultMode.CORRECT, 0, Limits.NONE);
  }

  Point running(Application other) {
    return new Point(system, other, replicas, bytes, phi, stake, faults, load, limits);
  }

  Point withPhi(Integer entries) {
    return new Point(system, application, replicas, bytes, entries, stake, faults, load, limits);
  }

  Point withStake(long first) {
    return new Point(system, application, replicas, bytes, phi, first, faults, load, limits);
  }

  Point withFaults(FaultMode faultMode) {
    return new Point(system, application, replicas, bytes, phi, stake, faultMode, load, limits);
  }

  Point withLoad(double entriesPerSecond) {
    return new Point(
        system, application, replicas, bytes, phi, stake, faults, entriesPerSecond, limits);
  }

  Point withLimits(Limits other) {
    return new Point(system, application, replicas, bytes, phi, stake, faults, load, other);
  }

  /** Returns this point without its system. Points with the same setup are measured together. */
  Point setup() {
    return new Point("", application, replicas, bytes, phi, stake, faults, load, limits);
  }

  /** Returns a name that includes all parameters, and is valid as a file name. */
  public String name() {
    StringBuilder name = new StringBuilder(system.toLowerCase(Locale.ROOT));
    if (application != Application.FILE) {
      name.append('-').append(text(application));
    }
    name.append("-n").append(replicas).append('-').append(bytes).append('B');
    if (phi != null) {
      name.append("-phi").append(phi);
    }
    if (stake != 1) {
      name.append("-stake").append(stake);
    }
    if (faults != FaultMode.CORRECT) {
      name.append('-').append(text(faults));
    }
    if (load > 0) {
      name.append("-load").append((long) load);
    }
    append(name, "-nic", limits.nicMbit());
    append(name, "-pair", limits.pairMbit());
    append(name, "-rtt", limits.rttMillis());
    return name.toString();
  }

  private static void append(StringBuilder name, String what, double limit) {
    if (limit > 0) {
      name.append(what).append(NetworkShape.text(limit));
    }
  }

  private static String text(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the reason why this point cannot have a result of the given kind, if there is one. */
  public Optional<String> obstacle(Kind kind) {
    return kind == Kind.SIMULATED ? Optional.empty() : obstacle();
  }

  private Optional<String> obstacle() {
    if (replicas > MAX_MEASURED_REPLICAS) {
      return Optional.of("simulated only: one machine cannot run so many replicas");
    }
    if (!Contenders.names().contains(system)) {
      return Optional.of("bench compare does not run " + system + " yet");
    }
    return Optional.empty();
  }

  /** Returns the options for a comparison of one or more points with the same setup. */
  static CompareOptions options(List<Point> points, Timing timing) {
    Point any = points.get(0);
    return new CompareOptions(
        points.stream().map(Point::system).toList(),
        any.clusters(),
        any.workload(),
        timing,
        new Hosting(any.limits.shaped(), Hosting.defaultJava(any.limits), any.limits, null),
        any.phi == null ? Map.of() : Map.of("picsou.phi", String.valueOf(any.phi)));
  }

  private Workload workload() {
    return switch (application) {
      case FILE -> new Workload(bytes, Source.GENERATOR, load, false);
      case DISASTER_RECOVERY -> new Workload(bytes, Source.ETCD, load, true, Target.ETCD);
      case RECONCILIATION -> new Workload(bytes, Source.ETCD, load, true, Target.RECONCILE);
    };
  }

  /** Returns the clusters. Those of etcd tolerate only crashes. */
  ClusterOptions clusters() {
    Preset preset = application == Application.FILE ? Preset.BYZANTINE : Preset.CRASH;
    return new ClusterOptions(
        replicas,
        replicas,
        stake == 1 ? Collections.emptyList() : List.of(stake),
        new ThresholdOptions(preset, null, null),
        faults,
        application == Application.RECONCILIATION);
  }
}
