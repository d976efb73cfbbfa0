package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.net.WireBytes;
import java.util.List;
import java.util.Map;

/**
 * The results of one system in one round. Its components are fields of the stored JSON.
 *
 * @param round counted from 1
 * @param entriesPerSecond the rate at which entries reached every correct receiver; in duplex, the
 *     mean of both links
 * @param megabytesPerSecond the same rate in 10^6 bytes of payload
 * @param quacksPerSecond the rate at which the highest QUACK advanced
 * @param warmupSeconds the actual duration of the warm-up
 * @param seconds the actual duration of the measurement
 * @param perLink the entries per second of each link
 * @param curve the entries per second of link 0 between consecutive samples, including the warm-up
 * @param committedPerSecond the source's commit rate per link, or null without etcd or a fixed load
 * @param lagSeconds the highest age of a committed entry that a correct receiver still lacked, or
 *     null without etcd or a fixed load
 * @param cpuSeconds the CPU time during the measurement, by cluster name. The key "all" is a
 *     process with both clusters, "servers" are the Kafka brokers, and "etcd" are all etcd members
 * @param cpuUtilization the busy share of the machine's CPUs, or null if it is unknown
 * @param peakMegabytes the peak resident memory since the start, with the keys of {@code
 *     cpuSeconds}
 * @param latency null unless the log grew at a fixed rate, and also if the system fell so far
 *     behind that the links' limits were lifted
 * @param senderLoss null unless a sender was stopped after the measurement
 */
public record RoundResult(
    int round,
    double entriesPerSecond,
    double megabytesPerSecond,
    double quacksPerSecond,
    double warmupSeconds,
    double seconds,
    List<Double> perLink,
    List<Double> curve,
    Double committedPerSecond,
    Double lagSeconds,
    Wire wire,
    Map<String, Double> cpuSeconds,
    Double cpuUtilization,
    Map<String, Double> peakMegabytes,
    Latency latency,
    SenderLoss senderLoss,
    Verdict verdict) {

  /**
   * The traffic of all replicas during the whole run, including the warm-up. Bytes and copies are
   * per delivered entry.
   *
   * @param crossBytes from one cluster to the other
   * @param localBytes between receivers
   * @param ackBytes from receivers to senders
   * @param copies how often an entry arrived from the other cluster
   * @param resent the total number of resent entries
   * @param dropped the total number of messages with entries that a full send queue dropped
   * @param busiestSender the part of {@code copies} that came from the busiest sender, or null if
   *     it is unknown
   * @param betweenSites the bytes that the network counted during the measurement, or null on the
   *     loopback interface. The other components are counted by the replicas
   */
  public record Wire(
      double crossBytes,
      double localBytes,
      double ackBytes,
      double copies,
      long resent,
      long dropped,
      Double busiestSender,
      WireBytes betweenSites) {
    /** Creates the traffic of a simulation. */
    public Wire(
        double crossBytes,
        double localBytes,
        double ackBytes,
        double copies,
        long resent,
        long dropped) {
      this(crossBytes, localBytes, ackBytes, copies, resent, dropped, null, null);
    }
  }

  /**
   * The milliseconds from the time at which an entry was due until its last receiver had it.
   *
   * @param count the number of entries that were measured
   */
  public record Latency(double p50, double p99, double p999, double max, long count) {}

  /** What happens to later entries when the first sender has stopped. */
  public enum SenderLoss {
    /** All of them arrive. */
    CONTINUES,
    /** Receivers deliver the log with gaps. */
    LOSES_ENTRIES,
    /** Receivers wait for the entries of that sender. */
    STALLS
  }

  /**
   * The outcome of the verification.
   *
   * @param entries the number of entries that were sent on all links
   * @param lost the number of entries that no receiver got, if the guarantee allows that
   * @param problems the violations of the guarantee, or an empty list
   */
  public record Verdict(long entries, long lost, List<String> problems) {}

  /** Returns the CPU time of all sides. */
  public double totalCpuSeconds() {
    return cpuSeconds.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  /** Returns the sum of the peak memory of all sides. */
  public double totalPeakMegabytes() {
    return peakMegabytes.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
