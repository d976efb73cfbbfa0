package io.picsou.lab.bench.replica;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.lab.bench.workload.PayloadReader;
import io.picsou.lab.bench.workload.Payloads;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.file.FileLogReader;
import java.nio.file.Path;
import java.util.Map;

/**
 * Describes the committed log that a sender reads. Without a file or etcd, the log is generated.
 *
 * @param payloads the content of a generated log, or null
 * @param file the log file to read, or null
 * @param etcd the client URL of the etcd member to read, or null
 * @param isTwoWay whether a receiver also writes to that etcd cluster
 * @param entries the length of the log, or 0 if it is endless
 * @param entriesPerSecond the rate at which entries become readable, or 0 for no pacing
 */
public record SourcePlan(
    Payloads payloads,
    String file,
    String etcd,
    boolean isTwoWay,
    long entries,
    double entriesPerSecond) {
  /** Returns an endless log that is generated as it is read. */
  public static SourcePlan generated(Payloads payloads, double entriesPerSecond) {
    return new SourcePlan(payloads, null, null, false, 0, entriesPerSecond);
  }

  /** Returns the log of an etcd member, without pacing. */
  public static SourcePlan etcd(String endpoint, boolean isTwoWay) {
    return new SourcePlan(null, null, endpoint, isTwoWay, 0, 0);
  }

  /** Returns true if the log comes from a {@link PayloadReader}. */
  boolean isGenerated() {
    return file == null && etcd == null;
  }

  /** Opens a reader for the entries after the given sequence. */
  public CommittedLogReader open(long after) {
    if (etcd != null) {
      Map<String, String> settings =
          isTwoWay
              ? Map.of(EtcdConfig.ENDPOINTS, etcd, EtcdConfig.FORWARD_APPLIED, "false")
              : Map.of(EtcdConfig.ENDPOINTS, etcd);
      return EtcdLogReader.open(EtcdConfig.of(settings), EtcdOffset.after(after));
    }
    return file == null
        ? new PayloadReader(payloads, after)
        : FileLogReader.open(Path.of(file), after);
  }
}
