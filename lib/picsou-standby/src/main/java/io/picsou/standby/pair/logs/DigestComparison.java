package io.picsou.standby.pair.logs;

import io.picsou.log.digest.LogIndex.Extent;
import io.picsou.log.digest.PrefixHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Compares each copy with each replica of the log, by the hashes of ranges of entries. Where a
 * range differs, it narrows the range down to one entry. The replicas then vote on that entry, as
 * the senders do. Not thread-safe.
 */
public final class DigestComparison {
  /** Into how many ranges each round divides one that differs. */
  private static final int DIVISIONS = 16;

  /**
   * One replica's log or copy.
   *
   * @param written the last entry that it must have, because its task has read or written it
   * @param hashes the hash after each entry that has been asked for
   */
  public record File(Extent extent, long written, Map<Long, Long> hashes) {}

  /** Adds the hashes after some entries to all files that have those entries. */
  public interface Hashes {
    void fetch(NavigableSet<Long> entries) throws InterruptedException;
  }

  /** The entries from the first to the last. */
  public record Range(long first, long last) {}

  /**
   * The result of the comparison for one copy.
   *
   * @param equal the entries that equal those of the log, in order
   * @param difference the first entry that the copy has wrongly, lacks, or has too many
   * @param witnesses how many replicas of the log show that difference
   * @param outvoted the first differing entry of each replica of the log that is in the minority
   */
  public record Result(
      List<Range> equal,
      OptionalLong difference,
      int witnesses,
      SortedMap<Integer, Long> outvoted) {}

  /** The entries that one copy and one log both have. */
  private final class Overlap {
    final int replica;
    final File log;
    final File copy;

    /** The files are equal after this entry, up to {@link #equal}. */
    long base;

    long equal;

    /** They differ at or before this entry, if it is after {@link #equal}. */
    long end;

    Overlap(int replica, File log, File copy) {
      this.replica = replica;
      this.log = log;
      this.copy = copy;
      base = Math.max(log.extent().first(), copy.extent().first()) - 1;
      equal = base;
      end = Math.min(log.extent().last(), copy.extent().last());
    }

    /** The first line of a rotated log's oldest file may have begun in a deleted file. */
    void compareAll() {
      if (isText && base > 0 && base == log.extent().first() - 1 && !agreeUpTo(base + 1)) {
        equal = ++base;
      }
      equal = agreeUpTo(end) ? end : equal;
    }

    LongStream probes() {
      long step = Math.max(1, (end - equal) / DIVISIONS);
      return LongStream.iterate(equal + step, entry -> entry < end, entry -> entry + step);
    }

    void narrow() {
      for (long entry : probes().toArray()) {
        if (!agreeUpTo(entry)) {
          end = entry;
          return;
        }
        equal = entry;
      }
    }

    boolean agreeUpTo(long entry) {
      return hashOf(log, entry) == hashOf(copy, entry);
    }

    long hashOf(File file, long entry) {
      return hashing.ofRange(file.hashes().get(base), file.hashes().get(entry), entry - base);
    }

    boolean differs() {
      return equal < end;
    }
  }

  private final PrefixHash hashing;
  private final boolean isText;
  private final Map<Integer, File> logs;

  /**
   * @param logs they must have been listed after the copies, so that no true copy is longer
   */
  public DigestComparison(PrefixHash hashing, boolean isText, Map<Integer, File> logs) {
    this.hashing = hashing;
    this.isText = isText;
    this.logs = logs;
  }

  /** Returns the result for each copy. */
  public SortedMap<Integer, Result> compare(Map<Integer, File> copies, Hashes source)
      throws InterruptedException {
    Map<Integer, List<Overlap>> byCopy = new TreeMap<>();
    copies.forEach((number, copy) ->
        byCopy.put(
            number,
            logs.entrySet().stream()
                .map(log -> new Overlap(log.getKey(), log.getValue(), copy))
                .filter(each -> each.base < each.end)
                .toList()));
    List<Overlap> all = byCopy.values().stream().flatMap(List::stream).toList();
    NavigableSet<Long> entries = new TreeSet<>();
    all.forEach(each -> entries.addAll(List.of(each.base, each.base + 1, each.end)));
    source.fetch(entries);
    all.forEach(Overlap::compareAll);
    while (true) {
      NavigableSet<Long> probes = new TreeSet<>();
      all.forEach(each -> each.probes().forEach(probes::add));
      if (probes.isEmpty()) {
        break;
      }
      source.fetch(probes);
      all.forEach(Overlap::narrow);
    }
    SortedMap<Integer, Result> results = new TreeMap<>();
    byCopy.forEach((number, overlaps) -> results.put(number, judge(copies.get(number), overlaps)));
    return results;
  }

  private Result judge(File copy, List<Overlap> overlaps) {
    SortedMap<Integer, Long> outvoted = new TreeMap<>();
    for (long entry :
        overlaps.stream().filter(Overlap::differs).map(each -> each.end).sorted().toList()) {
      List<Overlap> against =
          overlaps.stream().filter(each -> each.differs() && each.end == entry).toList();
      long support =
          overlaps.stream().filter(each -> each.base < entry && entry <= each.equal).count();
      if (support <= against.size()) {
        return new Result(
            equalBefore(entry, overlaps), OptionalLong.of(entry), against.size(), outvoted);
      }
      against.forEach(each -> outvoted.put(each.replica, entry));
    }
    long last = copy.extent().last();
    long endOfLog = endOf(logs, outvoted.keySet());
    OptionalLong difference = OptionalLong.empty();
    if (last > endOfLog) {
      difference = OptionalLong.of(endOfLog + 1);
    } else if (last < copy.written()) {
      difference = OptionalLong.of(last + 1);
    }
    return new Result(
        equalBefore(Long.MAX_VALUE, overlaps), difference, logs.size() - outvoted.size(), outvoted);
  }

  /** Returns the last entry that any replica of the log has, apart from the outvoted ones. */
  static long endOf(Map<Integer, File> logs, Set<Integer> outvoted) {
    return logs.entrySet().stream()
        .filter(log -> !outvoted.contains(log.getKey()))
        .mapToLong(log -> log.getValue().extent().last())
        .max()
        .orElse(0);
  }

  /** Returns the union of the equal ranges. */
  private static List<Range> equalBefore(long entry, List<Overlap> overlaps) {
    List<Range> union = new ArrayList<>();
    for (Overlap each :
        overlaps.stream().sorted(Comparator.comparingLong(it -> it.base)).toList()) {
      Range next = new Range(each.base + 1, Math.min(each.equal, entry - 1));
      Range previous = union.isEmpty() ? null : union.get(union.size() - 1);
      if (previous != null && next.first() <= previous.last() + 1) {
        union.set(
            union.size() - 1, new Range(previous.first(), Math.max(previous.last(), next.last())));
      } else if (next.first() <= next.last()) {
        union.add(next);
      }
    }
    return union;
  }
}
