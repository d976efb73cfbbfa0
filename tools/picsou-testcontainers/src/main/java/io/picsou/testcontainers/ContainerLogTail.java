package io.picsou.testcontainers;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.testcontainers.containers.output.OutputFrame;

/**
 * Keeps the last lines and the last errors of a server's log, without stack frames. Docker deletes
 * the log itself when Testcontainers removes a container that has failed to start. Thread-safe.
 */
final class ContainerLogTail implements Consumer<OutputFrame> {
  static final int MAX_LINES = 12;
  static final int MAX_LINE_LENGTH = 1_000;

  private static final Pattern STACK_FRAME = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ ).*");

  private static final Pattern NUMBER = Pattern.compile("\\d+");

  /** Matches Log4j's upper levels, and the lines of a stack trace that name an exception. */
  private static final Pattern ERROR =
      Pattern.compile("\\b(WARN|ERROR|FATAL)\\b|^(Caused by: )?[\\w.$]+(Exception|Error)\\b");

  private final Deque<String> lines = new ArrayDeque<>();
  private final Deque<String> errors = new ArrayDeque<>();

  @Override
  public void accept(OutputFrame frame) {
    frame.getUtf8String().lines().forEach(this::add);
  }

  synchronized void add(String line) {
    if (line.isBlank() || STACK_FRAME.matcher(line).matches()) {
      return;
    }
    String shown =
        line.length() > MAX_LINE_LENGTH ? line.substring(0, MAX_LINE_LENGTH) + "..." : line;
    append(lines, shown);
    if (ERROR.matcher(shown).find()) {
      // A repeated warning differs only in its time and IDs, and would displace all others.
      String words = withoutNumbers(shown);
      errors.removeIf(earlier -> withoutNumbers(earlier).equals(words));
      append(errors, shown);
    }
  }

  private static String withoutNumbers(String line) {
    return NUMBER.matcher(line).replaceAll("");
  }

  private static void append(Deque<String> last, String line) {
    last.add(line);
    if (last.size() > MAX_LINES) {
      last.remove();
    }
  }

  synchronized List<String> lines() {
    return List.copyOf(lines);
  }

  synchronized List<String> errors() {
    return List.copyOf(errors);
  }
}
