package io.picsou.lab.bench.rounds;

import io.picsou.lab.bench.net.WireBytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Collects the metrics of a {@link Round}, and names those that several benchmarks share. A value
 * of null could not be measured, and is left out.
 */
public final class Metrics {
  public static final String MEGABYTES = "MB/s";
  public static final String QUACKS = "QUACKed entries/s";
  public static final String COMMITTED = "committed entries/s";
  public static final String LAG = "lag ms";
  public static final String COPIES = "copies/entry";
  public static final String CROSS_BYTES = "B/entry between the clusters";
  public static final String LOCAL_BYTES = "B/entry between receivers";
  public static final String ACK_BYTES = "B/entry of acknowledgments";
  public static final String RESENT = "resent entries";
  public static final String DROPPED = "dropped messages";

  private static final double NANOS_PER_MILLI = 1e6;

  private final Map<String, Double> values = new LinkedHashMap<>();

  public Metrics put(String name, Number value) {
    if (value != null) {
      values.put(name, value.doubleValue());
    }
    return this;
  }

  /** Adds the sum of the parts, and then each part if there are several. */
  public Metrics sum(String name, Map<String, Double> parts) {
    put(name, parts.values().stream().reduce(Double::sum).orElse(null));
    if (parts.size() > 1) {
      parts.forEach((part, value) -> put(name + " of " + part, value));
    }
    return this;
  }

  /** Adds the percentiles of latencies in nanoseconds, if there are any. */
  public Metrics latency(Histogram nanos) {
    if (nanos.getTotalCount() > 0) {
      put("latency p50 ms", nanos.getValueAtPercentile(50) / NANOS_PER_MILLI);
      put("latency p99 ms", nanos.getValueAtPercentile(99) / NANOS_PER_MILLI);
      put("latency p99.9 ms", nanos.getValueAtPercentile(99.9) / NANOS_PER_MILLI);
    }
    return this;
  }

  /** Adds the bytes per entry that a shaped network has counted. */
  public Metrics wire(WireBytes perEntry) {
    if (perEntry != null) {
      put("wire B/entry from A to B", perEntry.forward());
      put("wire B/entry from B to A", perEntry.back());
    }
    return this;
  }

  /** Adds the busy share of the machine's CPUs. */
  public Metrics machineCpu(Double share) {
    return put("machine CPU %", share == null ? null : 100 * share);
  }

  public Round round() {
    return round(List.of(), List.of());
  }

  public Round round(List<String> problems, List<String> notes) {
    return new Round(values, problems, notes);
  }
}
