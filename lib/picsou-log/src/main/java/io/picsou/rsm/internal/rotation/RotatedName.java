package io.picsou.rsm.internal.rotation;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the name of a rotated file suggests about its position in the log.
 *
 * @param stem the name without the suffix of a compression format
 * @param shape the name without its numbers, which the files of one naming scheme have in common
 * @param digits the numbers that the rotator has added to the current file's name, as written
 * @param numbers their values
 * @param isForeign whether the name may be that of a backup or of another log
 * @param isTemporary whether it is the name under which Logback keeps a file while it compresses it
 */
record RotatedName(
    String stem,
    String shape,
    List<String> digits,
    List<BigInteger> numbers,
    boolean isForeign,
    boolean isTemporary) {
  /** Stands for a name that adds no number to that of the current file. */
  static final RotatedName NONE = new RotatedName("", "", List.of(), List.of(), true, false);

  private static final Pattern COMPRESSED = Pattern.compile("\\.(gz|bz2|xz|zst|lz4|zip|Z)$");
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");
  private static final Pattern WORD = Pattern.compile("\\p{L}{2,}|~");

  /** Logback appends the value of {@link System#nanoTime} to the future name. */
  private static final Pattern TEMPORARY = Pattern.compile("[0-9]{9}\\.tmp$");

  /** The shortest dates, such as 202701, have one digit more. */
  private static final int MAX_COUNTER_DIGITS = 5;

  /** A year and a month, which sort as they are written. */
  private static final Pattern DATE = Pattern.compile("(?<![0-9])20[0-9]{2}[-_.]?(0[1-9]|1[0-2])");

  /** Parses the names of one log. */
  static final class Parser {
    private final String current;
    private final String currentShape;
    private final Set<String> words;

    /** The part before the date, if the current name is only one of the dated names. */
    private final Optional<String> beforeDate;

    Parser(String current, String glob) {
      this.current = current;
      this.currentShape = withoutNumbers(current);
      this.words = Set.copyOf(matches(WORD, current + " " + glob));
      Matcher date = DATE.matcher(current);
      this.beforeDate =
          date.find() && !glob.startsWith(current)
              ? Optional.of(current.substring(0, date.start()))
              : Optional.empty();
    }

    RotatedName parse(String name) {
      String stem = COMPRESSED.matcher(name).replaceFirst("");
      String shape = withoutNumbers(stem);
      if (shape.equals(currentShape) && beforeDate.filter(stem::startsWith).isPresent()) {
        List<String> date = matches(NUMBER, stem.substring(beforeDate.get().length()));
        // The log begins with the file that the user has named.
        boolean isEarlier = stem.length() <= current.length() && stem.compareTo(current) < 0;
        return of(stem, date, isEarlier, /* isTemporary= */ false);
      }
      List<String> digits = matches(NUMBER, addedPart(stem));
      if (digits.isEmpty()) {
        return NONE;
      }
      boolean isTemporary = TEMPORARY.matcher(stem).find();
      // The name differs from the current one, or from a rotated one, in a number of the former.
      boolean isOfNeighbor =
          shape.startsWith(currentShape)
              && (shape.length() > currentShape.length() || isCounter(digits))
              && (!stem.startsWith(current)
                  || (isDigit(stem, current.length() - 1) && isDigit(stem, current.length())));
      boolean hasOtherWord =
          !words.containsAll(matches(WORD, isTemporary ? stem.replace(".tmp", "") : stem));
      return of(stem, digits, isOfNeighbor || hasOtherWord, isTemporary);
    }

    private static RotatedName of(
        String stem, List<String> digits, boolean isForeign, boolean isTemporary) {
      String shape = withoutNumbers(stem) + "/" + (isCounter(digits) ? 0 : digits.size());
      List<BigInteger> numbers = digits.stream().map(BigInteger::new).toList();
      return new RotatedName(stem, shape, digits, numbers, isForeign, isTemporary);
    }

    /** Removes the beginning and the end that a name shares with the current file's. */
    private String addedPart(String name) {
      int from = Arrays.mismatch(name.toCharArray(), current.toCharArray());
      if (from < 0) {
        return "";
      }
      while (from > 0 && isDigit(name, from - 1) && isDigit(name, from)) {
        from--;
      }
      String rest = current.substring(from);
      int to = name.length() - rest.length();
      boolean hasRest =
          to > from && name.endsWith(rest) && !(isDigit(name, to - 1) && isDigit(name, to));
      return name.substring(from, hasRest ? to : name.length());
    }

    private static boolean isDigit(String name, int at) {
      return at < name.length() && name.charAt(at) >= '0' && name.charAt(at) <= '9';
    }

    private static String withoutNumbers(String name) {
      return NUMBER.matcher(name).replaceAll("#");
    }

    private static List<String> matches(Pattern pattern, String text) {
      return pattern.matcher(text).results().map(MatchResult::group).toList();
    }
  }

  static boolean isCompressed(String name) {
    return COMPRESSED.matcher(name).find();
  }

  private static boolean isCounter(List<String> digits) {
    return digits.size() == 1 && digits.get(0).length() <= MAX_COUNTER_DIGITS;
  }

  /** Returns whether the name has a counter and no date, as {@code app.log.2} has. */
  boolean isCounter() {
    return isCounter(digits);
  }

  /** Returns whether the numbers begin with a date whose year is last, as in 03-01-2027. */
  boolean hasYearLast() {
    return digits.size() >= 3 && digits.get(0).length() <= 2 && digits.get(2).length() == 4;
  }

  /** Returns whether they begin with a date that has its year, or with a Unix time. */
  boolean hasDate() {
    return hasYearLast()
        || DATE.matcher(String.join("-", digits)).lookingAt()
        || digits.get(0).matches("1[0-9]{9}([0-9]{3})?");
  }

  /** Returns the numbers before the last one, which are a date if the last one is a counter. */
  List<BigInteger> period() {
    return numbers.subList(0, numbers.size() - 1);
  }

  String lastDigits() {
    return digits.get(digits.size() - 1);
  }

  long lastNumber() {
    return numbers.get(numbers.size() - 1).longValue();
  }
}
