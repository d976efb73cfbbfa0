package io.picsou.log.rotation;

import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/**
 * What the user has declared about the rotation of a text log.
 *
 * @param path the current file
 * @param pattern a path whose last part is a glob for the rotated files
 * @param names the template of their names, or empty if the names must speak for themselves
 * @param allowed what is normal for this log, although it would otherwise show a fault
 */
public record RotationSettings(Path path, Path pattern, String names, List<String> allowed) {
  public static final String PATTERN = "file.rotated.pattern";
  public static final String NAMES = "file.rotated.names";
  public static final String ALLOW = "file.rotated.allow";
  public static final String EMPTY_FILES = "empty-files";
  public static final String MISSING_DATES = "missing-dates";
  public static final String HEADERS = "headers";

  private static final String REPLICA = "{replica}";

  /** The placeholders of Log4j, Logback and strftime. */
  private static final Pattern ROTATOR_FIELD = Pattern.compile("%[0-9]*[A-Za-z]");

  private static final Pattern GLOB_OR_NUMBER = Pattern.compile("[*?\\[{0-9]");

  /** Adds the settings to a connector's definition. */
  public static ConfigDef define(ConfigDef def) {
    return def.define(
            PATTERN,
            Type.STRING,
            "",
            Importance.MEDIUM,
            "The files to which a text file is renamed when it is rotated, as a path whose last part is"
                + " a glob, such as /var/log/app.log*. The source reads them in order, also if they are"
                + " compressed with gzip, and numbers their lines as one log. If empty, a rotation fails the task. Needs file.format=lines.")
        .define(
            NAMES,
            Type.STRING,
            "",
            Importance.MEDIUM,
            "How the rotator names those files, which decides their order, such as {file}.{down:1} or"
                + " app-{yyyy-MM-dd}-{up:1}.log. If empty, the names must have a date that begins with"
                + " the year, and either no counter or one that begins at 0.")
        .define(
            ALLOW,
            Type.LIST,
            "",
            ConfigDef.ValidList.in(EMPTY_FILES, MISSING_DATES, HEADERS),
            Importance.MEDIUM,
            "What is normal for this rotated log, and so does not fail the task. empty-files: a rotated"
                + " file may be empty. missing-dates: a day or another period may have no file."
                + " headers: a file may be a prefix of another one.");
  }

  /** Returns the settings of the log at a path, unless it is not rotated. */
  public static Optional<RotationSettings> of(AbstractConfig config, Path path) {
    return Objects.toString(config.values().get(PATTERN), "").isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RotationSettings(
                path,
                Path.of(config.getString(PATTERN)),
                config.getString(NAMES),
                config.getList(ALLOW)));
  }

  /** Checks the syntax of the settings. */
  public static void check(AbstractConfig config) {
    String pattern = config.getString(PATTERN);
    String names = config.getString(NAMES);
    if (pattern.isEmpty() && !names.isEmpty()) {
      throw new ConfigException(NAMES, names, "it needs " + PATTERN);
    }
    if (!pattern.isEmpty()
        && !FileSystems.getDefault().supportedFileAttributeViews().contains("unix")) {
      throw new ConfigException(PATTERN, pattern, "rotation needs a file system with inodes");
    }
    try {
      Path glob = Path.of(pattern);
      if (glob.getFileName() == null || String.valueOf(glob.getParent()).matches(".*[*?].*")) {
        throw new ConfigException(PATTERN, pattern, "the last part of the path must be the glob");
      }
      FileSystems.getDefault().getPathMatcher("glob:" + glob.getFileName());
    } catch (IllegalArgumentException e) {
      throw new ConfigException(PATTERN, pattern, e.getMessage());
    }
    try {
      Optional<NameTemplate> unused = template(names, "");
    } catch (IllegalArgumentException e) {
      throw new ConfigException(NAMES, names, e.getMessage());
    }
  }

  /** Refuses a pattern that cannot match the files of the log at a path. */
  public static void checkPattern(String pattern, String path, boolean hasReplicas) {
    if (pattern.isEmpty()) {
      return;
    }
    Path parsed = Path.of(pattern);
    String glob = parsed.getFileName().toString();
    String example = ", as in " + path + "*";
    String mistake = null;
    if (pattern.startsWith("~") && !path.startsWith("~")) {
      mistake = "~ is not expanded; give the whole path" + example;
    } else if (parsed.getParent() == null && !isInWorkingDirectory(Path.of(path))) {
      mistake = "the pattern needs its directory" + example;
    } else if (ROTATOR_FIELD.matcher(pattern).find() && !path.contains("%")) {
      mistake = "it is a glob; write * for the rotator's fields, such as %i or %d{...}";
    } else if (pattern.endsWith("/") || Files.isDirectory(parsed)) {
      mistake = "it names a directory; add a glob for the files" + example;
    } else if (pattern.equals(path) || !GLOB_OR_NUMBER.matcher(glob.replace(REPLICA, "")).find()) {
      mistake = "it matches no name with a counter or a date; add *" + example;
    } else if (hasReplicas && path.contains(REPLICA) && !pattern.contains(REPLICA)) {
      mistake = "each replica has rotated files of its own; add " + REPLICA + example;
    }
    if (mistake != null) {
      throw new ConfigException(PATTERN, pattern, mistake);
    }
  }

  private static boolean isInWorkingDirectory(Path file) {
    return Path.of("").toAbsolutePath().equals(file.toAbsolutePath().normalize().getParent());
  }

  private static Optional<NameTemplate> template(String names, String currentName) {
    return names.isEmpty() ? Optional.empty() : Optional.of(new NameTemplate(names, currentName));
  }

  Optional<NameTemplate> template() {
    return template(names, currentName());
  }

  String currentName() {
    return path.getFileName().toString();
  }

  /** Returns the line of the settings that allows one thing more. */
  String lineThatAllows(String value) {
    return ALLOW
        + "="
        + Stream.concat(allowed.stream(), Stream.of(value)).collect(Collectors.joining(","));
  }
}
