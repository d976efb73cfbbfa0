package io.picsou.lab.demo;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.picsou.lab.demo.DemoReport.LogReport;
import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the digests of all logs with that of A's first replica. It also reads each log
 * completely, to verify the checksum of every record.
 */
final class LogComparison {
  private final List<LogReport> reports = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final Path reference;
  private final String referenceDigest;
  private final long expected;

  private LogComparison(Path reference, long expected) throws IOException {
    this.reference = reference;
    this.referenceDigest = digest(reference, Long.MAX_VALUE);
    this.expected = expected;
  }

  /**
   * @param a the replicas of A; the Byzantine one is skipped
   * @param receivers the processes of B, which show who was killed
   * @param expected the number of entries that every surviving replica must have
   */
  static LogComparison of(
      List<ReplicaFiles> a, List<ReplicaFiles> b, List<ReplicaProcess> receivers, long expected)
      throws IOException {
    LogComparison comparison = new LogComparison(a.get(0).log(), expected);
    for (int i = 0; i < Math.min(a.size(), DemoOptions.BYZANTINE_REPLICA); i++) {
      comparison.add("A replica " + i, false, a.get(i));
    }
    for (int i = 0; i < b.size(); i++) {
      comparison.add(receivers.get(i).name(), receivers.get(i).killed(), b.get(i));
    }
    return comparison;
  }

  private void add(String replica, boolean killed, ReplicaFiles files) throws IOException {
    String digest = digest(files.log(), Long.MAX_VALUE);
    String wanted = killed ? digest(reference, files.logBytes()) : referenceDigest;
    boolean identical = digest.equals(wanted);
    long entries = LogFiles.verify(files.log()).entries();
    reports.add(new LogReport(replica, killed, entries, files.logBytes(), digest, identical));
    if (!identical) {
      problems.add(replica + ": its log differs from A's: " + files.log());
    }
    if (!killed && entries != expected) {
      problems.add(replica + ": " + entries + " entries instead of " + expected);
    }
  }

  List<LogReport> reports() {
    return reports;
  }

  List<String> problems() {
    return problems;
  }

  private static String digest(Path file, long firstBytes) throws IOException {
    return MoreFiles.asByteSource(file).slice(0, firstBytes).hash(Hashing.sha256()).toString();
  }
}
