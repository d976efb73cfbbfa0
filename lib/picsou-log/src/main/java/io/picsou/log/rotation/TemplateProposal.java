package io.picsou.log.rotation;

import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A {@link NameTemplate} that fits the name of a rotated file.
 *
 * @param rotator the programs that use these names, or empty if the name can mean nothing else
 */
record TemplateProposal(String template, String rotator) {
  private static final String MONTH = "(?:0[1-9]|1[0-2])";

  /** An hour after a dot or a hyphen could be a counter, unless minutes follow. */
  private static final Pattern YEAR_FIRST =
      Pattern.compile(
          "(?<![0-9])20[0-9]{2}([-_.]?)"
              + MONTH
              + "\\1[0-3][0-9]"
              + "(?:[-_.T]?[0-2][0-9]([-_.:]?)[0-5][0-9](?:\\2[0-5][0-9](?:[.]?[0-9]{3})?)?"
              + "|(?!\\1[0-9]{2}(?![0-9]))[_T][0-2][0-9]|[0-2][0-9])?(?![0-9])");

  private static final Pattern YEAR_LAST =
      Pattern.compile("(?<![0-9])[0-3][0-9][-_.][0-3][0-9][-_.]20[0-9]{2}(?![0-9])");
  private static final Pattern YEAR_AND_MONTH =
      Pattern.compile("(?<![0-9])20[0-9]{2}[-_.]?" + MONTH + "(?![0-9])");
  private static final Pattern LAST_NUMBER = Pattern.compile("[0-9]+(?=[^0-9]*$)");
  private static final int UNIX_TIME_DIGITS = 10;
  private static final int LOG4J_DEFAULT_MAX = 7;

  /** Returns the templates that one name suggests. They may not fit the other names. */
  static List<TemplateProposal> forName(String name, String currentName) {
    boolean extendsCurrent = name.startsWith(currentName);
    String prefix = extendsCurrent ? "{file}" : "";
    String rest =
        ListedFile.withoutCompression(name.substring(extendsCurrent ? currentName.length() : 0));
    Matcher date = YEAR_FIRST.matcher(rest);
    if (date.find()) {
      return withDate(prefix, rest, date, "yyyyMMddHHmmssSSS", "");
    }
    if (date.usePattern(YEAR_LAST).find(0)) {
      return Stream.concat(
              withDate(prefix, rest, date, "ddMMyyyy", "the day first").stream(),
              withDate(prefix, rest, date, "MMddyyyy", "the month first").stream())
          .toList();
    }
    if (date.usePattern(YEAR_AND_MONTH).find(0)) {
      return withDate(prefix, rest, date, "yyyyMM", "months");
    }
    return withNumber(prefix, rest, /* hasDate= */ false).toList();
  }

  private static List<TemplateProposal> withDate(
      String prefix, String name, Matcher date, String letters, String meaning) {
    PrimitiveIterator.OfInt letter = letters.chars().iterator();
    String format =
        Pattern.compile("[0-9]")
            .matcher(date.group())
            .replaceAll(digit -> Character.toString(letter.nextInt()));
    String start = prefix + name.substring(0, date.start()) + "{" + format + "}";
    String rest = name.substring(date.end());
    if (!LAST_NUMBER.matcher(rest).find()) {
      return List.of(new TemplateProposal(start + rest, meaning));
    }
    return withNumber(start, rest, /* hasDate= */ true)
        .map(each -> each.withMeaning(meaning))
        .toList();
  }

  private static Stream<TemplateProposal> withNumber(String prefix, String name, boolean hasDate) {
    Matcher number = LAST_NUMBER.matcher(name);
    if (!number.find()) {
      return Stream.empty();
    }
    BiFunction<String, String, TemplateProposal> with =
        (field, rotator) ->
            new TemplateProposal(
                prefix + name.substring(0, number.start()) + field + name.substring(number.end()),
                rotator);
    if (number.group().length() >= UNIX_TIME_DIGITS) {
      return Stream.of(with.apply("{epoch}", "Unix times"));
    }
    int counter = Integer.parseInt(number.group());
    if (!hasDate) {
      int min = Math.min(counter, 1);
      return Stream.of(
          with.apply(
              "{down:" + min + "}",
              "logrotate, Python and Docker, whose newest file has the lowest number"),
          with.apply("{up:" + min + "}", "Log4j 2, whose newest file has the highest number"));
    }
    TemplateProposal hours = with.apply("{HH}", "hours");
    if (counter == 0) {
      return Stream.of(with.apply("{up:0}", number.group().equals("0") ? "" : "Logback"), hours);
    }
    String range = "1.." + Math.max(counter, LOG4J_DEFAULT_MAX);
    return Stream.of(
        with.apply("{up:1}", "Log4j 2 with fileIndex=\"nomax\""),
        with.apply("{up:" + range + "}", "Log4j 2 with that max"),
        with.apply("{down:" + range + "}", "Log4j 2 with that max and fileIndex=\"min\""),
        with.apply("{up:0}", "Logback"),
        hours);
  }

  private TemplateProposal withMeaning(String meaning) {
    String separator = rotator.isEmpty() || meaning.isEmpty() ? "" : " and ";
    return new TemplateProposal(template, rotator + separator + meaning);
  }

  boolean isCertain() {
    return rotator.isEmpty();
  }

  /** Returns the template, unless the name has made it an invalid one. */
  Optional<NameTemplate> compile(String currentName) {
    try {
      return Optional.of(new NameTemplate(template, currentName));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the line to add to the settings, and for whom it is. */
  @Override
  public String toString() {
    return RotationSettings.NAMES + "=" + template + (isCertain() ? "" : " for " + rotator);
  }
}
