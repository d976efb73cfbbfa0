package io.picsou.log.rotation;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.MONTHS;
import static java.time.temporal.ChronoUnit.SECONDS;
import static java.time.temporal.ChronoUnit.YEARS;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names that a rotator gives its files, such as {@code app-{yyyy-MM-dd}-{up:1..7}.log}. Nothing
 * else decides the order of the files. Immutable.
 */
final class NameTemplate {
  private static final Pattern FIELD = Pattern.compile("\\{([^{}]*)}");
  private static final Pattern COUNTER =
      Pattern.compile("(up|down):([0-9]{1,9})(?:\\.\\.([0-9]{1,9})?)?");
  private static final Pattern DATE_PART = Pattern.compile("([A-SU-Za-z])\\1*|.");

  /** The parts of a date, the most significant first, and the periods that they name. */
  private static final List<String> PARTS = List.of("yyyy", "MM", "dd", "HH", "mm", "ss", "SSS");

  private static final List<ChronoUnit> UNITS =
      List.of(YEARS, MONTHS, DAYS, HOURS, MINUTES, SECONDS, MILLIS);
  private static final LocalDateTime EPOCH = LocalDate.EPOCH.atStartOfDay();

  /**
   * The position of a name in the log.
   *
   * @param period the number of days, hours or other units since 1970, or 0 without a date
   * @param rank the counter, which is negated if it counts down, or 0 without a counter
   */
  record Position(long period, long rank) implements Comparable<Position> {
    @Override
    public int compareTo(Position other) {
      return period == other.period
          ? Long.compare(rank, other.rank)
          : Long.compare(period, other.period);
    }

    long counter() {
      return Math.abs(rank);
    }
  }

  /** A rotator deletes files of a period once the counter has reached its maximum. */
  record Counter(boolean countsDown, long min, long max) {}

  private final String text;
  private final Pattern pattern;
  private final Set<String> groups = new HashSet<>();
  private Counter counter = new Counter(/* countsDown= */ false, 0, Long.MAX_VALUE);

  /**
   * @param currentName the name for which {@code {file}} stands
   * @throws IllegalArgumentException if the text is no template, with the cause
   */
  NameTemplate(String text, String currentName) {
    this.text = text;
    require(!text.contains("/"), "it is a file name; file.rotated.pattern gives the directory");
    require(
        !text.matches(".*(%\\d*[A-Za-z]|\\*).*"),
        "write {yyyy-MM-dd} for a date, and {up:1} or {down:1} for a counter");
    String plain = ListedFile.withoutCompression(text);
    StringBuilder regex = new StringBuilder();
    int end = 0;
    for (Matcher field = FIELD.matcher(plain); field.find(); end = field.end()) {
      regex.append(literal(plain.substring(end, field.start())));
      regex.append(field(field.group(1), currentName));
    }
    pattern = Pattern.compile(regex.append(literal(plain.substring(end))).toString());
    require(
        !groups.isEmpty(), "it needs a date such as {yyyy-MM-dd}, or a counter such as {down:1}");
    for (int part = 1; part < PARTS.size() && !groups.contains("epoch"); part++) {
      require(
          !groups.contains(PARTS.get(part)) || groups.contains(PARTS.get(part - 1)),
          "without %s, the dates repeat and give no order".formatted(PARTS.get(part - 1)));
    }
  }

  private static void require(boolean holds, String mistake) {
    if (!holds) {
      throw new IllegalArgumentException(mistake);
    }
  }

  private static String literal(String text) {
    require(!text.contains("{") && !text.contains("}"), "its braces are not balanced");
    return Pattern.quote(text);
  }

  private String field(String field, String currentName) {
    Matcher range = COUNTER.matcher(field);
    if (range.matches()) {
      long max = range.group(3) == null ? Long.MAX_VALUE : Long.parseLong(range.group(3));
      counter = new Counter(range.group(1).equals("down"), Long.parseLong(range.group(2)), max);
      require(counter.min <= max, "the counter's maximum is below its minimum");
      return group("counter", "1,9");
    }
    return switch (field) {
      case "file" -> Pattern.quote(currentName);
      case "replica" -> Pattern.quote("{replica}"); // Only a task replaces it.
      case "epoch" -> group("epoch", "1,18");
      default ->
          DATE_PART
              .matcher(field)
              .results()
              .map(part -> datePart(part, field))
              .collect(Collectors.joining());
    };
  }

  private String datePart(MatchResult part, String field) {
    if (part.group(1) == null) {
      return Pattern.quote(part.group());
    }
    require(
        PARTS.contains(part.group()),
        "{%s} is not {file}, {epoch}, a counter such as {down:1} or {up:1..7}, or a date made of %s"
            .formatted(field, String.join(", ", PARTS)));
    return group(part.group(), Integer.toString(part.group().length()));
  }

  private String group(String name, String digits) {
    require(groups.add(name), "it has %s twice".formatted(name));
    return "(?<%s>[0-9]{%s})".formatted(name, digits);
  }

  /** Returns the position of a name, which may have the suffix of a compression format. */
  Optional<Position> parse(String name) {
    Matcher match = pattern.matcher(ListedFile.withoutCompression(name));
    if (!match.matches()) {
      return Optional.empty();
    }
    long number = number(match, "counter", 0);
    try {
      return number < counter.min || number > counter.max
          ? Optional.empty()
          : Optional.of(new Position(period(match), counter.countsDown ? -number : number));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private long period(Matcher match) {
    if (groups.contains("epoch") || !hasDate()) {
      return number(match, "epoch", 0);
    }
    int[] parts = {0, 1, 1, 0, 0, 0, 0};
    Arrays.setAll(parts, part -> (int) number(match, PARTS.get(part), parts[part]));
    LocalDateTime time =
        LocalDateTime.of(
            parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], parts[6] * 1_000_000);
    return UNITS.get(groups.size() - (hasCounter() ? 2 : 1)).between(EPOCH, time);
  }

  private long number(Matcher match, String group, long absent) {
    return groups.contains(group) ? Long.parseLong(match.group(group)) : absent;
  }

  boolean hasDate() {
    return groups.contains("yyyy") || groups.contains("epoch");
  }

  private boolean hasCounter() {
    return groups.contains("counter");
  }

  /** Returns the counter. Names without one all have the counter 0. */
  Counter counter() {
    return counter;
  }

  @Override
  public String toString() {
    return text;
  }
}
