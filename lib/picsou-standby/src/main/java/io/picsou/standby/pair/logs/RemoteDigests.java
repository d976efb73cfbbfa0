package io.picsou.standby.pair.logs;

import io.picsou.common.Timer;
import io.picsou.common.connect.WorkerMessage;
import io.picsou.log.digest.DigestReport;
import io.picsou.log.digest.DigestRequest;
import io.picsou.log.digest.DigestService;
import io.picsou.log.digest.PrefixHash;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The files of the reader or of the writer in one comparison. Not thread-safe. */
final class RemoteDigests {
  private final ConnectCluster workers;
  private final PairLink link;
  private final ConnectorRole role;
  private final PrefixHash hashing;

  /** The replicas that have not answered yet. */
  private final SortedSet<Long> silent = new TreeSet<>();

  private final SortedMap<Integer, DigestReport> reports = new TreeMap<>();
  private final SortedMap<Integer, DigestComparison.File> files = new TreeMap<>();

  RemoteDigests(
      ConnectCluster workers,
      PairLink link,
      ConnectorRole role,
      PrefixHash hashing,
      Collection<Integer> replicas) {
    this.workers = workers;
    this.link = link;
    this.role = role;
    this.hashing = hashing;
    replicas.forEach(replica -> silent.add((long) replica));
  }

  /**
   * Asks once for the hashes after some entries, and lets the replicas begin that have not.
   *
   * @param stall is reset if any replica has made progress
   */
  void poll(SortedSet<Long> entries, Timer stall) throws InterruptedException {
    for (WorkerMessage answer : ask(new TreeSet<>(silent), entries, /* isLast= */ false)) {
      DigestReport report = DigestReport.of(answer);
      if (!report.equals(reports.put(report.replica(), report))) {
        stall.reset();
      }
      silent.remove((long) report.replica());
      if (report.extent() != null && errorOf(report).isEmpty()) {
        files.putIfAbsent(
            report.replica(),
            new DigestComparison.File(report.extent(), report.written(), new HashMap<>()));
      }
      DigestComparison.File file = files.get(report.replica());
      if (file != null) {
        requireSameJob(file, report);
        file.hashes().putAll(report.hashes());
      }
    }
  }

  private void requireSameJob(DigestComparison.File file, DigestReport report) {
    if (!report.error().isEmpty() || !file.extent().equals(report.extent())) {
      throw RsmException.fatal(
          "Replica %s of %s cannot continue the comparison: %s. Repeat this command."
              .formatted(
                  report.replica(),
                  link.name(role),
                  report.error().isEmpty() ? "two workers run it" : report.error()));
    }
  }

  /** A log that has lost entries is no evidence against a copy that has them. */
  private String errorOf(DigestReport report) {
    return role == ConnectorRole.READER
            && report.extent() != null
            && report.extent().last() < report.written()
        ? "it is missing or damaged after entry %s, although its reader has read %s"
            .formatted(report.extent().last(), report.written())
        : report.error();
  }

  private Iterable<WorkerMessage> ask(
      SortedSet<Long> beginning, SortedSet<Long> entries, boolean isLast)
      throws InterruptedException {
    DigestRequest request =
        new DigestRequest(link.name(role), hashing.key(), beginning, entries, isLast);
    return Questions.ask(workers, link, role, DigestService.SETTING, request.toMessage());
  }

  /** Whether each replica has listed its files, so that later entries do not count. */
  boolean hasBegun() {
    return silent.isEmpty();
  }

  /** Whether each replica has failed, or has the hashes after those of the entries that it has. */
  boolean has(SortedSet<Long> entries) {
    Predicate<DigestComparison.File> isComplete =
        file ->
            file.hashes()
                .keySet()
                .containsAll(entries.subSet(file.extent().first() - 1, file.extent().last() + 1));
    return hasBegun()
        && files.size() + errors().size() == reports.size()
        && files.values().stream().allMatch(isComplete);
  }

  Collection<DigestReport> reports() {
    return reports.values();
  }

  /** Returns the files that have been read, by their replica. */
  SortedMap<Integer, DigestComparison.File> files() {
    return files;
  }

  /** Returns why the others cannot be read. */
  Map<Integer, String> errors() {
    Map<Integer, String> errors = new TreeMap<>();
    reports.forEach((replica, report) -> errors.put(replica, errorOf(report)));
    errors.values().removeIf(String::isEmpty);
    return errors;
  }

  /** Lets the workers release the files now, instead of when their lease ends. */
  void end() throws InterruptedException {
    try {
      workers.limitTo(ConnectCluster.OPTIONAL_TIMEOUT);
      ask(new TreeSet<>(), new TreeSet<>(), /* isLast= */ true);
    } catch (RsmException e) {
      // The result does not depend on it.
    } finally {
      workers.limitTo(null);
    }
  }
}
