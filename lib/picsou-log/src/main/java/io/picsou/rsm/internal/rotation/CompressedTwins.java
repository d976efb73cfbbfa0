package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.FileChecksum;
import io.picsou.rsm.internal.rotation.FileView.Encoding;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Recognizes a file that exists both compressed and uncompressed, as it does during a compression
 * and after an interrupted one. Similar names are not enough, because a rotator gives the name of a
 * decompressed file to a later one.
 */
final class CompressedTwins {
  private final List<ListedFile> listed;
  private final Listing listing;
  private final Map<String, List<ListedFile>> compressedByStem;

  CompressedTwins(List<ListedFile> listed, Listing listing) {
    this.listed = listed;
    this.listing = listing;
    this.compressedByStem =
        listed.stream()
            .filter(ListedFile::isCompressed)
            .collect(Collectors.groupingBy(file -> file.name().stem()));
  }

  /** Returns the files, and of one that is both compressed and not, the complete form. */
  List<ListedFile> oneOfEach() throws IOException {
    Set<ListedFile> incomplete = new HashSet<>();
    List<ListedFile> kept = new ArrayList<>();
    for (ListedFile file : listed) {
      if (!file.isCompressed()) {
        Optional<ListedFile> twin = findCompressedForm(file);
        if (twin.isEmpty()) {
          kept.add(file);
        } else if (!isCompleteFormOf(file, twin.get())) {
          kept.add(file.with(twin.get().name(), file.size()));
          incomplete.add(twin.get());
        }
      }
    }
    listed.stream().filter(f -> f.isCompressed() && !incomplete.contains(f)).forEach(kept::add);
    return kept;
  }

  private Optional<ListedFile> findCompressedForm(ListedFile plain) throws IOException {
    String stem = plain.name().stem();
    // Nothing separates the future name from the digits that Logback appends to it.
    for (int end = plain.name().isTemporary() ? 1 : stem.length(); end <= stem.length(); end++) {
      for (ListedFile twin : compressedByStem.getOrDefault(stem.substring(0, end), List.of())) {
        if (areFormsOfOneFile(plain, twin)) {
          return Optional.of(twin);
        }
      }
    }
    return Optional.empty();
  }

  /** The form that was written later may be a prefix of the other one. */
  private boolean areFormsOfOneFile(ListedFile plain, ListedFile compressed) throws IOException {
    try (FileView twin = listing.open(compressed)) {
      if (twin.encoding() == Encoding.OPAQUE) {
        return !plain.isNewerThan(compressed);
      }
      // The digits of a temporary name also begin with the counters of earlier files.
      if (plain.name().isTemporary()
          && plain.isNewerThan(compressed)
          && plain.size() < FileChecksum.WINDOW_BYTES
          && twin.end().isPresent()) {
        return false;
      }
      byte[] head = listing.head(plain);
      byte[] twinHead = twin.head();
      if (twinHead.length < head.length) {
        boolean hasGrown =
            plain.isNewerThan(compressed) && twinHead.length >= FileView.DISTINCT_BYTES;
        return FileView.startsWith(head, twinHead) && (hasGrown || twin.end().isEmpty());
      }
      if (!FileView.startsWith(twinHead, head)) {
        return false;
      }
      if (twinHead.length > head.length) {
        return plain.isNewerThan(compressed);
      }
      return !mayHaveTakenName(compressed, plain) || twin.end().isEmpty();
    } catch (AccessDeniedException e) {
      // gzip lets only its own user read a file until it is complete.
      return !plain.isNewerThan(compressed);
    }
  }

  /**
   * Returns whether a compressed file may be a later one with the same content. A rotator that
   * renumbers its files compresses only the newest one, whose counter is 0 or 1.
   */
  private boolean mayHaveTakenName(ListedFile compressed, ListedFile plain) {
    RotatedName name = compressed.name();
    return compressed.isNewerThan(plain)
        && name.isCounter()
        && name.lastNumber() > 1
        && listed.stream()
            .noneMatch(other ->
                other.isCompressed()
                    && other.name().shape().equals(name.shape())
                    && other.name().lastNumber() < name.lastNumber()
                    && compressed.isNewerThan(other));
  }

  /** A large file is decompressed for this only if the other form may be the incomplete one. */
  private boolean isCompleteFormOf(ListedFile plain, ListedFile compressed) throws IOException {
    if (plain.size() >= FileChecksum.WINDOW_BYTES && !plain.isNewerThan(compressed)) {
      return false;
    }
    try (FileView twin = listing.open(compressed)) {
      return twin.isGzip() && twin.end().filter(end -> end.position() >= plain.size()).isPresent();
    } catch (AccessDeniedException e) {
      return false;
    }
  }
}
