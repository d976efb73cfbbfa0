package io.picsou.lab.bench.compare;

import io.picsou.core.cluster.Thresholds;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.lab.bench.rounds.Rounding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Describes what a comparison has measured, for the notes below its table. */
final class CompareNotes {
  private CompareNotes() {}

  /**
   * Returns the notes.
   *
   * @param network the measured values of the shaped network, or null on the loopback interface
   */
  static List<String> of(CompareOptions options, NetworkMeasurement network) {
    List<String> notes = new ArrayList<>();
    notes.add(setup(options));
    notes.add("Receivers count and acknowledge an entry when " + delivery(options.workload()));
    if (options.systems().contains(KafkaContender.NAME)) {
      notes.add(
          "KAFKA's receivers count it in the same way, but its acknowledgment comes from the"
              + " brokers: with acks=all, every in-sync replica has written it, without fsync.");
    }
    if (options.hosting().bootstrap() != null) {
      notes.add(
          "The CPU time and the memory do not include the brokers at %s."
              .formatted(options.hosting().bootstrap()));
    }
    if (network != null) {
      notes.add(network(options.hosting().limits(), network));
    }
    return notes;
  }

  private static String setup(CompareOptions options) {
    ClusterOptions clusters = options.clusters();
    Thresholds tolerated = clusters.thresholds(1);
    return String.format(
        Locale.ROOT,
        "Setup: %d+%d replicas (u=%d, r=%d)%s, %,d B, source %s, target %s, %s, faults: %s",
        clusters.senders(),
        clusters.receivers(),
        tolerated.u(),
        tolerated.r(),
        clusters.duplex() ? ", duplex (results per direction)" : "",
        options.workload().bytes(),
        text(options.workload().source()),
        text(options.workload().target()),
        options.hosting().each() ? "a process each" : "one process",
        text(clusters.faults()));
  }

  private static String delivery(Workload workload) {
    if (workload.target().etcd()) {
      return "the target's etcd has committed it.";
    }
    return workload.durable()
        ? "they have written it to their log files with fsync."
        : "it is in their memory, which Picsou's guarantees exclude (see --acks).";
  }

  private static String network(Limits limits, NetworkMeasurement measured) {
    return String.format(
        Locale.ROOT,
        "Network, asked for (and measured): NIC %s, pair %s, line %s Mbit/s, round trip %d (%.1f) ms, %s",
        limit(limits.nicMbit(), measured.nicMbit()),
        limit(limits.pairMbit(), measured.pairMbit()),
        limit(limits.lineMbit(), null),
        limits.rttMillis(),
        measured.acrossRttMillis(),
        limits.tcp().text());
  }

  private static String limit(double mbit, NetworkMeasurement.Spread measured) {
    String asked = mbit == 0 ? "no limit" : NetworkShape.text(mbit);
    return measured == null ? asked : asked + " (" + Rounding.twoDigits(measured.median()) + ")";
  }

  private static String text(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
