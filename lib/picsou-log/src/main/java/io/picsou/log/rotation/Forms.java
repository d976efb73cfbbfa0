package io.picsou.log.rotation;

import io.picsou.log.rotation.NameTemplate.Position;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Groups the files of a {@link Scan} by their position, and chooses the complete one of a file that
 * is being compressed or decompressed, or whose compression was interrupted.
 */
final class Forms {
  private static final String TEMPORARY = ".tmp";

  /** Logback appends the value of {@link System#nanoTime} to the future name of a file. */
  private static final Pattern LOGBACK_DIGITS = Pattern.compile("[0-9]{9,}");

  private static final int MAX_LOGBACK_DIGITS = 19;

  private final Scan scan;
  private final NameTemplate template;
  private final NavigableMap<Position, List<ListedFile>> byPosition = new TreeMap<>();

  Forms(Scan scan, NameTemplate template) {
    this.scan = scan;
    this.template = template;
  }

  static boolean isTemporary(ListedFile file) {
    return file.name().endsWith(TEMPORARY);
  }

  NavigableMap<Position, List<ListedFile>> byPosition() {
    return byPosition;
  }

  /** Adds a file, and returns whether its name fits. Temporary files must come last. */
  boolean add(ListedFile file) throws IOException {
    String name = file.name();
    Optional<Position> position = template.parse(name);
    if (position.isEmpty() && isTemporary(file)) {
      String stem = name.substring(0, name.length() - TEMPORARY.length());
      // The kubelet compresses a file into such a name, and Docker decompresses one.
      if (template.parse(stem).filter(byPosition::containsKey).isPresent()) {
        return true;
      }
      position = findLogbackPosition(file, stem);
    }
    position.ifPresent(
        each -> byPosition.computeIfAbsent(each, key -> new ArrayList<>()).add(file));
    return position.isPresent();
  }

  /** Nothing separates Logback's counter from the digits that it appends. */
  private Optional<Position> findLogbackPosition(ListedFile file, String stem) throws IOException {
    List<Position> readings = new ArrayList<>();
    for (int end = Math.max(0, stem.length() - MAX_LOGBACK_DIGITS); end < stem.length(); end++) {
      if (LOGBACK_DIGITS.matcher(stem.substring(end)).matches()) {
        template.parse(stem.substring(0, end)).ifPresent(readings::add);
      }
    }
    for (Position reading : readings) {
      for (ListedFile other : byPosition.getOrDefault(reading, List.of())) {
        if (other.isCompressed() && areOneFile(file, other)) {
          return Optional.of(reading);
        }
      }
    }
    return readings.stream()
        .filter(each -> !byPosition.containsKey(each))
        .filter(each -> byPosition.containsKey(new Position(each.period(), each.rank() - 1)))
        .findFirst()
        .or(() -> readings.stream().findFirst());
  }

  /**
   * Returns the form to read.
   *
   * @param wasChosen whether an earlier listing has chosen a file, which has not changed since
   */
  ListedFile choose(List<ListedFile> forms, Predicate<ListedFile> wasChosen) throws IOException {
    if (forms.size() == 1) {
      return forms.get(0);
    }
    ListedFile plain = forms.get(forms.get(0).isCompressed() ? 1 : 0);
    ListedFile compressed = forms.get(forms.get(0).isCompressed() ? 0 : 1);
    if (forms.size() > 2
        || plain.isCompressed()
        || !compressed.isCompressed()
        || !areOneFile(plain, compressed)) {
      throw new ContinuityException(
          "%s and %s have the same position in the log, but differ. Move away the one that has been"
              + " read or is no part of the log, and restart the task.",
          plain, compressed);
    }
    try (FileView twin = scan.open(compressed)) {
      boolean isLonger =
          twin.isOpaque()
              || (!wasChosen.test(plain)
                  && twin.end().filter(end -> end.position() > plain.size()).isPresent());
      return isLonger ? compressed : plain;
    } catch (AccessDeniedException e) {
      return plain;
    }
  }

  /** The form that is being written is a prefix of the other one. */
  private boolean areOneFile(ListedFile plain, ListedFile compressed) throws IOException {
    try (FileView twin = scan.open(compressed)) {
      byte[] head = scan.head(plain);
      byte[] twinHead = twin.head();
      boolean mayBeDecompressing = !isTemporary(plain) || twinHead.length == head.length;
      return twin.isOpaque()
          || (FileView.startsWith(twinHead, head) && mayBeDecompressing)
          || (FileView.startsWith(head, twinHead) && twin.end().isEmpty());
    } catch (AccessDeniedException e) {
      return true; // gzip lets only its own user read a file until it is complete.
    }
  }
}
