package io.picsou.common;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The form of the link IDs that {@code picsou connect} generates, such as {@code
 * a-to-b-20260131-235959-3fa2c1-r812}.
 *
 * @param baseRevision the number after {@code -r}, or 0 if the ID lacks that suffix
 */
public record GeneratedLinkId(String text, long baseRevision) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?<id>.+-to-.+-\\d{8}-\\d{6}-[0-9a-f]{6}(-r(?<base>\\d{1,18}))?)(-\\d{1,9})?(-received)?");

  /** Parses an ID, or the name of one of its link's topics. Other names give an empty result. */
  public static Optional<GeneratedLinkId> parse(String name) {
    Matcher form = FORM.matcher(name);
    if (!form.matches()) {
      return Optional.empty();
    }
    String base = form.group("base");
    return Optional.of(
        new GeneratedLinkId(form.group("id"), base == null ? 0 : Long.parseLong(base)));
  }

  /** Returns whether the command has started the link of this name, and can therefore repair it. */
  public static boolean isManaged(String name) {
    return parse(name.strip()).filter(id -> id.baseRevision() > 0).isPresent();
  }
}
