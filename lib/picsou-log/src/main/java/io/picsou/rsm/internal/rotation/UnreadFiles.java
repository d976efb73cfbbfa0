package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the files that a source has passed, and warns once of each file that matches the
 * pattern, has new lines, and will not be read.
 */
final class UnreadFiles {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadFiles.class);

  /** The files of the last listing by their stems, or nothing before the first one. */
  private Map<String, ListedFile> known = Map.of();

  private Set<Path> passed = Set.of();
  private final Set<Path> reported = new HashSet<>();

  boolean hasPassed(ListedFile file) {
    return passed.contains(file.path());
  }

  /** Takes the next listing, in which the source is at an index. */
  void update(RotationOrder order, int own) throws IOException {
    ListedFile file = order.get(own);
    List<ListedFile> ignored = new ArrayList<>(order.listing.unnumbered());
    List<ListedFile> suspects = new ArrayList<>();
    Set<Path> nowPassed = new HashSet<>();
    // At the start, only the record shows which files were not there when the source passed.
    int lastRead = known.isEmpty() ? order.findDistantPredecessor(own).orElse(own) : own;
    for (int index = 0; index <= order.last(); index++) {
      ListedFile other = order.get(index);
      boolean isSkipped = index > own && order.wasPassed(index, file);
      if (index < own || isSkipped) {
        nowPassed.add(other.path());
      }
      if (isSkipped || (index != own && order.isExtra(index, file))) {
        ignored.add(other);
      } else if (index < own && (index > lastRead || hasNewLines(order, index))) {
        suspects.add(other);
      }
    }
    ignored.stream().filter(other -> other.wasWrittenAfter(file)).forEach(suspects::add);
    for (ListedFile suspect : suspects) {
      report(suspect, order, file);
    }
    passed = nowPassed;
    reported.retainAll(
        Stream.concat(order.files().stream(), order.listing.unnumbered().stream())
            .map(ListedFile::path)
            .collect(Collectors.toSet()));
    known = new HashMap<>();
    order.files().forEach(each -> known.put(each.name().stem(), each));
  }

  /** Returns whether a file has grown or appeared since the last listing. */
  private boolean hasNewLines(RotationOrder order, int index) {
    ListedFile file = order.get(index);
    ListedFile before = known.get(file.name().stem());
    if (before == null) {
      return !known.isEmpty() && order.scheme(index).filter(its -> !its.hasCounters()).isPresent();
    }
    return hasPassed(file) && file.hasKeyOf(before) && file.size() > before.size();
  }

  private void report(ListedFile file, RotationOrder order, ListedFile own) throws IOException {
    try {
      if (reported.contains(file.path()) || order.isCopy(file)) {
        return;
      }
    } catch (Listing.OutdatedException e) {
      return; // The next listing shows what has become of it.
    } catch (AccessDeniedException e) {
      // It may have lines of the log.
    }
    reported.add(file.path());
    LOG.warn(
        "{} matches file.rotated.pattern and has new content, but its name does not place it after"
            + " {}, so it is not read. If it has lines of this log, the copies lack them. See"
            + " docs/connectors/rotation.md#conditions",
        file,
        own);
  }
}
