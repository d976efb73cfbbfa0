package io.picsou.log.rotation;

import io.picsou.log.rotation.NameTemplate.Position;
import java.util.List;

/**
 * One file of the log in a {@link Listing}.
 *
 * @param file the form to read
 * @param forms all its forms, of which it has two while it is being compressed
 * @param position what its name says, or null if it has only the current name
 */
record Member(ListedFile file, List<ListedFile> forms, Position position, Content content) {
  boolean isRotated() {
    return position != null;
  }

  boolean isEmpty() {
    return content.equals(Content.EMPTY);
  }

  boolean isTemporary() {
    return forms.stream().allMatch(Forms::isTemporary);
  }

  boolean hasKeyOf(ListedFile other) {
    return forms.stream().anyMatch(other::hasKeyOf);
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
