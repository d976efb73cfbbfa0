package io.picsou.standby.pair.logs;

import io.picsou.log.digest.LogIndex.Extent;
import io.picsou.standby.pair.logs.DigestComparison.Range;
import io.picsou.standby.pair.logs.DigestComparison.Result;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.LogAndCopy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The result of a {@link DigestComparison}, in words. Immutable. */
public final class ComparisonReport {
  private final LogAndCopy files;
  private final int logCount;
  private final List<String> lines = new ArrayList<>();

  /** The copies to which each sentence about unchecked entries applies. */
  private final Map<String, List<Integer>> unchecked = new LinkedHashMap<>();

  private boolean isProven = true;

  ComparisonReport(
      LinkView view,
      int logCount,
      RemoteDigests logs,
      RemoteDigests copies,
      Map<Integer, Result> results) {
    files = new LogAndCopy(view.link().pair());
    this.logCount = logCount;
    SortedMap<Integer, Long> outvoted = new TreeMap<>();
    results.values().forEach(each -> outvoted.putAll(each.outvoted()));
    long endOfLog = DigestComparison.endOf(logs.files(), outvoted.keySet());
    for (int copy = 0; copy < files.to().replicas(); copy++) {
      if (results.containsKey(copy) && !logs.files().isEmpty()) {
        describe(copy, copies.files().get(copy).extent(), results.get(copy), endOfLog);
      } else {
        String reason =
            results.containsKey(copy)
                ? "no replica of the log can be read"
                : copies
                    .errors()
                    .getOrDefault(copy, "its writer has failed or is stopped, or has no topic yet");
        fail("Copy %s cannot be compared: %s.".formatted(copy, reason));
      }
    }
    // Such a copy may lack entries of which neither its task nor its checkpoint knows any more.
    isProven &= view.of(ConnectorRole.WRITER, "stall").findAny().isEmpty();
    outvoted.forEach((replica, entry) ->
        lines.add(
            "warning: Replica %s of the log differs from the other replicas at %s."
                .formatted(replica, files.describe(entry, entry))));
    unchecked.forEach((text, numbers) ->
        lines.add(
            "Not checked in %s %s: %s."
                .formatted(numbers.size() == 1 ? "copy" : "copies", join(numbers), text)));
    for (int log = 0; log < files.from().replicas() && logs.files().size() < logCount; log++) {
      if (!logs.files().containsKey(log)) {
        lines.add(
            "Not checked: replica %s of the log: %s."
                .formatted(log, logs.errors().getOrDefault(log, "no running task reads it")));
      }
    }
  }

  private static String join(List<Integer> numbers) {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private void fail(String line) {
    isProven = false;
    lines.add(line);
  }

  private void describe(int copy, Extent own, Result result, long endOfLog) {
    if (result.difference().isPresent()) {
      long entry = result.difference().getAsLong();
      String detail =
          entry > own.last()
              ? ", which it has lost or cannot read"
              : entry > endOfLog ? ", which the log does not have" : "";
      String doubt =
          2 * result.witnesses() <= logCount && entry <= own.last()
              ? " No majority of the log's replicas shows that, so the log may be wrong instead."
              : "";
      fail(
          "Copy %s differs from the log at %s%s.%s"
              .formatted(copy, files.describe(entry, entry), detail, doubt));
      return;
    }
    if (!result.equal().isEmpty()) {
      lines.add(
          "Copy %s equals the log in %s."
              .formatted(
                  copy,
                  result.equal().stream()
                      .map(range -> files.describe(range.first(), range.last()))
                      .collect(Collectors.joining(" and "))));
    } else if (endOfLog == 0 && own.last() == 0) {
      lines.add("Copy %s is empty, as the log is.".formatted(copy));
    } else {
      fail("Copy %s cannot be compared: it has no entry that the log has.".formatted(copy));
    }
    skip(copy, 1, own.first() - 1, "deleted from the copy");
    long next = own.first();
    for (Range range : result.equal()) {
      skip(copy, next, range.first() - 1, "not in the log's readable files");
      next = range.last() + 1;
    }
    skip(copy, next, own.last(), "not in the log's readable files");
    skip(copy, own.last() + 1, endOfLog, "not yet in the copy");
    if (own.unfinishedBytes() > 0) {
      note(copy, own.unfinishedBytes() + " bytes at the end, which are no complete entry");
    }
  }

  private void skip(int copy, long first, long last, String reason) {
    if (first <= last) {
      note(copy, "%s (%s)".formatted(files.describe(first, last), reason));
    }
  }

  private void note(int copy, String text) {
    unchecked.computeIfAbsent(text, each -> new ArrayList<>()).add(copy);
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }

  /** Whether every copy was compared, none differs, and no writer is stalled. */
  public boolean isProven() {
    return isProven;
  }
}
