package io.picsou.connect.source.resilientdb;

import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies of other replicas' logs, which supply the batches that the local log lacks. Only the
 * replica that wrote a log has verified its signatures, so a Byzantine peer can forge one. A batch
 * is therefore accepted only if f + 1 logs have it. Other threads may call only {@link #close}.
 *
 * <p>Each of those logs must also have the last batch that was read, but may lack earlier files.
 * The source cannot check that the copies come from different replicas. If the copies are refreshed
 * within the stall timeout, gaps close without a failure.
 */
final class PeerLogs implements AutoCloseable {
  private final Membership members;
  private final List<ReplicaLog> logs;

  /** What each log contributed to the last call of {@link #after}. */
  private final List<String> findings = new ArrayList<>();

  PeerLogs(List<Path> directories, Membership members) {
    this.members = members;
    this.logs = directories.stream().map(each -> new ReplicaLog(each, members, true)).toList();
  }

  static String remedy(Membership members) {
    return ("Copy the log directories of at least %s other replicas to this host, each into a"
            + " directory of its own. List these in %s, and restart the task.")
        .formatted(members.faults() + 1, ResilientDbConfig.PEER_LOG_PATHS);
  }

  /** Says what to do about a gap that these logs do not close, and why they do not. */
  String remedy(long start, long end) {
    return "%s The copies must contain batches %s to %s.%s"
        .formatted(remedy(members), start, end, String.join("", findings));
  }

  /** Returns the batches after a history on which enough logs agree. */
  List<CommittedBatch> after(History history) {
    findings.clear();
    List<List<CommittedBatch>> runs = new ArrayList<>();
    logs.forEach(log -> runs.add(unread(log, history)));
    List<CommittedBatch> agreed = new ArrayList<>();
    for (List<List<CommittedBatch>> group = largestGroup(runs, 0);
        group.size() > members.faults();
        group = largestGroup(group, agreed.size())) {
      agreed.add(group.get(0).get(agreed.size()));
    }
    return agreed;
  }

  /** Returns the largest set of runs that have the same batch at an index. */
  private static List<List<CommittedBatch>> largestGroup(
      List<List<CommittedBatch>> runs, int index) {
    Map<BatchId, List<List<CommittedBatch>>> groups = new HashMap<>();
    for (List<CommittedBatch> run : runs) {
      if (index < run.size()) {
        groups.computeIfAbsent(run.get(index).id(), unused -> new ArrayList<>()).add(run);
      }
    }
    return groups.values().stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
  }

  /** A log that is unreadable or has another history does not count, but is no error. */
  private List<CommittedBatch> unread(ReplicaLog log, History history) {
    List<CommittedBatch> unread = List.of();
    String finding;
    try {
      List<CommittedBatch> run = log.from(history.start(), history.next());
      if (history.firstConflict(run) != null) {
        finding = "belongs to another history";
      } else {
        unread = history.unread(run);
        finding =
            unread.isEmpty()
                ? "lacks batch " + (history.start() + run.size())
                : "has batch %s, but too few others agree".formatted(history.next());
      }
    } catch (IOException | RsmException e) {
      finding = "cannot be read (" + e + ")";
    }
    findings.add(" " + log + " " + finding + ".");
    return unread;
  }

  /** Frees the files and the memory until the next gap. */
  void release() {
    logs.forEach(ReplicaLog::release);
  }

  @Override
  public void close() {
    logs.forEach(ReplicaLog::close);
  }
}
