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
 * pattern, may have new lines, and will not be read.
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

  /**
   * Takes the next listing, in which the source is at an index. Finds that index, unless a later
   * file has got an earlier date, so that continuing would skip it.
   */
  Lookup<Integer> update(RotationOrder order, int own) throws IOException {
    ListedFile file = order.get(own);
    List<ListedFile> ignored = new ArrayList<>(order.listing.unnumbered());
    Set<Path> nowPassed = new HashSet<>();
    // At the start, only the record shows which files were not there when the source passed.
    int lastRead = known.isEmpty() ? order.findDistantPredecessor(own).orElse(own) : own;
    boolean hasTrueTime = file.isRotated() && !(known.isEmpty() && isOlderThanPrevious(order, own));
    for (int index = 0; index <= order.last(); index++) {
      ListedFile other = order.get(index);
      boolean isSkipped = index > own && order.wasPassed(index, file);
      if (index < own || isSkipped) {
        nowPassed.add(other.path());
      }
      if (isSkipped || (index != own && order.isExtra(index, file))) {
        ignored.add(other);
      } else if (index < own) {
        ListedFile before = known.get(other.name().stem());
        boolean isUnknown = before == null && order.isDated(index);
        boolean mayBeLater = isUnknown && hasTrueTime && other.wasWrittenAfter(file);
        // An archive that was edited or restored looks like a later one, so it is only reported.
        if (mayBeLater
            && !other.isCompressed()
            && !(known.isEmpty() && mayBeRewritten(other, file))
            && !order.isCopy(other)) {
          return RotationOrder.contradiction(other, file);
        }
        boolean hasGrown =
            before != null
                && hasPassed(other)
                && other.hasKeyOf(before)
                && other.size() > before.size();
        if (index > lastRead || mayBeLater || hasGrown || (isUnknown && !known.isEmpty())) {
          report(other, order, file);
        }
      }
    }
    for (ListedFile other : ignored) {
      if (other.wasWrittenAfter(file)) {
        report(other, order, file);
      }
    }
    passed = nowPassed;
    known = new HashMap<>();
    order.files().forEach(each -> known.put(each.name().stem(), each));
    reported.retainAll(
        Stream.concat(order.files().stream(), ignored.stream())
            .map(ListedFile::path)
            .collect(Collectors.toSet()));
    return new Lookup.Found<>(own);
  }

  /** A copy of the directory begins with the current file, and a clock can be set back. */
  private static boolean isOlderThanPrevious(RotationOrder order, int own) throws IOException {
    return order.matchPredecessor(own).hasContent()
        && order.get(order.predecessor(own).orElseThrow()).isNewerThan(order.get(own));
  }

  /** An edit leaves a file that nothing has renamed since, unlike a rotation. */
  private static boolean mayBeRewritten(ListedFile file, ListedFile own) {
    return !file.wasChangedAfterWriting() || NameOrder.mayBeCopied(List.of(own, file));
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
        "{} matches file.rotated.pattern and has been written, but is not read, because its name"
            + " does not place it after {}. Unless it was only edited or restored, the copies may"
            + " lack its lines. See docs/connectors/rotation.md#conditions",
        file,
        own);
  }
}
