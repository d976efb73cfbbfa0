package io.picsou.it.life;

import java.util.List;
import java.util.regex.Pattern;

/** A command gets SIGKILL when it has printed this many lines that report progress. */
record KillPoint(int lines) {
  static final KillPoint NONE = new KillPoint(0);

  /** The lines that precede all changes, or whose number depends on the speed of the machine. */
  private static final Pattern NO_PROGRESS = Pattern.compile("Contacting|warning:| +(\\[|[ab]:)");

  boolean isSet() {
    return lines > 0;
  }

  boolean isReached(List<String> output) {
    return output.stream().filter(line -> !NO_PROGRESS.matcher(line).lookingAt()).count() >= lines;
  }
}
