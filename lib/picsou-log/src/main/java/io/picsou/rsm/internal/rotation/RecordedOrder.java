package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What a source knows of the order of its files, because it has read them.
 *
 * @param own the files of a listing that may be the one that is being read
 * @param previous the file that was read before it
 * @param confirmed for each naming scheme, the readings that an earlier listing has confirmed
 * @param hasPassed whether an earlier listing had a file of that name before the source's position
 */
record RecordedOrder(
    Set<ListedFile> own,
    Predecessor previous,
    Map<String, List<NameOrder.Reading>> confirmed,
    Predicate<ListedFile> hasPassed) {

  /**
   * Returns whether a file is the one that was read before another. Equal content does not show
   * that if it is short, or is a header with which the other file begins too.
   */
  boolean precedes(ListedFile file, ListedFile later, Listing listing) throws IOException {
    try {
      Predecessor.Match match = listing.match(file, previous);
      return match == Predecessor.Match.SAME
          || (match.hasContent()
              && previous.isComplete()
              && previous.size() >= FileView.DISTINCT_BYTES
              && !previous.isPrefixOf(listing.head(later)));
    } catch (AccessDeniedException e) {
      return false; // The source does not need files that it has passed.
    }
  }
}
