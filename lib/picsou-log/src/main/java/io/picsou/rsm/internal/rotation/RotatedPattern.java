package io.picsou.rsm.internal.rotation;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes values of {@code file.rotated.pattern} that cannot match the files of their log. */
public final class RotatedPattern {
  public static final String SETTING = "file.rotated.pattern";

  private static final String REPLICA = "{replica}";

  /** The placeholders of Log4j, Logback and strftime. */
  private static final Pattern ROTATOR_FIELD = Pattern.compile("%[0-9]*[A-Za-z]");

  private static final Pattern GLOB_OR_NUMBER = Pattern.compile("[*?\\[{0-9]");

  private RotatedPattern() {}

  /** Returns what is wrong with a pattern for the log at a path. */
  public static Optional<String> findMistake(String pattern, String path, boolean hasReplicas) {
    Path parsed = Path.of(pattern);
    String glob = parsed.getFileName().toString();
    String example = ", as in " + path + "*";
    if (pattern.startsWith("~") && !path.startsWith("~")) {
      return Optional.of("~ is not expanded; give the whole path" + example);
    }
    if (parsed.getParent() == null && !isInWorkingDirectory(Path.of(path))) {
      return Optional.of("the pattern needs its directory" + example);
    }
    if (ROTATOR_FIELD.matcher(pattern).find() && !path.contains("%")) {
      return Optional.of("it is a glob; write * for the rotator's fields, such as %i or %d{...}");
    }
    if (pattern.endsWith("/") || Files.isDirectory(parsed)) {
      return Optional.of("it names a directory; add a glob for the files" + example);
    }
    if (pattern.equals(path) || !GLOB_OR_NUMBER.matcher(glob.replace(REPLICA, "")).find()) {
      return Optional.of("it matches no name with a counter or a date; add *" + example);
    }
    if (hasReplicas && path.contains(REPLICA) && !pattern.contains(REPLICA)) {
      return Optional.of("each replica has rotated files of its own; add " + REPLICA + example);
    }
    return Optional.empty();
  }

  private static boolean isInWorkingDirectory(Path file) {
    return Path.of("").toAbsolutePath().equals(file.toAbsolutePath().normalize().getParent());
  }
}
