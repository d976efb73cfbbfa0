package io.picsou.rsm.file;

import io.picsou.rsm.file.FileContents.Content;
import io.picsou.rsm.file.FileContents.Encoding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes a file that exists both compressed and uncompressed, as it does during a compression
 * and after an interrupted one. Similar names are not enough, because a rotator gives the name of a
 * decompressed file to a later one.
 */
final class FileForms {
  private final List<ListedFile> listed;
  private final FileContents contents;
  private final Map<String, ListedFile> compressedByStem = new HashMap<>();

  FileForms(List<ListedFile> listed, FileContents contents) {
    this.listed = listed.stream().filter(ListedFile::isRotated).toList();
    this.contents = contents;
    listed.stream()
        .filter(ListedFile::isCompressed)
        .forEach(file -> compressedByStem.put(file.name().stem(), file));
  }

  /** Returns the rotated files, and of one that is both compressed and not, the complete form. */
  List<ListedFile> oneOfEach() throws IOException {
    Set<ListedFile> incomplete = new HashSet<>();
    List<ListedFile> kept = new ArrayList<>();
    for (ListedFile file : listed) {
      if (!file.isCompressed()) {
        Optional<ListedFile> twin = findCompressedForm(file);
        if (twin.isEmpty()) {
          kept.add(file);
        } else if (!isCompleteFormOf(file, twin.get())) {
          kept.add(file.named(twin.get().name()));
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
      ListedFile twin = compressedByStem.get(stem.substring(0, end));
      if (twin != null && areFormsOfOneFile(plain, twin)) {
        return Optional.of(twin);
      }
    }
    return Optional.empty();
  }

  /** The form that was written later may be a prefix of the other one. */
  private boolean areFormsOfOneFile(ListedFile plain, ListedFile compressed) throws IOException {
    try (Content twin = contents.open(compressed)) {
      if (twin.encoding() == Encoding.OPAQUE) {
        return !plain.isNewerThan(compressed);
      }
      byte[] head = contents.head(plain);
      byte[] twinHead = twin.head();
      if (twinHead.length < head.length) {
        return FileContents.startsWith(head, twinHead) && twin.end().isEmpty();
      }
      if (!FileContents.startsWith(twinHead, head)) {
        return false;
      }
      if (twinHead.length > head.length) {
        return plain.isNewerThan(compressed);
      }
      return !mayHaveTakenName(compressed, plain) || twin.end().isEmpty();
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
            .noneMatch(
                other ->
                    other.isCompressed()
                        && other.name().shape().equals(name.shape())
                        && other.name().lastNumber() < name.lastNumber()
                        && compressed.isNewerThan(other));
  }

  /** A large file is decompressed for this only if the other form may be the incomplete one. */
  private boolean isCompleteFormOf(ListedFile plain, ListedFile compressed) throws IOException {
    try (Content twin = contents.open(compressed)) {
      return twin.encoding() == Encoding.GZIP
          && (plain.size() < FileChecksum.WINDOW_BYTES || plain.isNewerThan(compressed))
          && twin.end().filter(end -> end.position() >= plain.size()).isPresent();
    }
  }
}
