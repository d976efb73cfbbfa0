package io.picsou.log.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameTemplateTest {
  @Property(seed = "1")
  void namesSortAsTheirDatesAndCounters(
      @ForAll @IntRange(max = 500_000) int hour,
      @ForAll @IntRange(min = 1, max = 200_000) int counter,
      @ForAll boolean countsDown) {
    NameTemplate template =
        new NameTemplate("a+{dd.MM.yyyy_HH}-{" + (countsDown ? "down" : "up") + ":1}.log.gz", "a");
    String date =
        LocalDate.EPOCH
            .atStartOfDay()
            .plusHours(hour)
            .format(DateTimeFormatter.ofPattern("dd.MM.yyyy_HH", Locale.ROOT));

    assertThat(template.parse("a+" + date + "-" + counter + ".log"))
        .contains(new NameTemplate.Position(hour, countsDown ? -counter : counter));
  }

  @Property(seed = "1")
  void anyTextIsATemplateOrIsRefusedWithACause(
      @ForAll @Size(max = 8) List<@From("pieces") String> pieces) {
    String text = String.join("", pieces);
    try {
      assertThat(new NameTemplate(text, "a").parse("")).isEmpty();
    } catch (IllegalArgumentException e) {
      assertThat(e).isExactlyInstanceOf(IllegalArgumentException.class).message().isNotBlank();
    }
  }

  @Property(seed = "1")
  void anyNameGetsATemplateOrAMessage(
      @ForAll @Size(min = 1, max = 8) List<@From("pieces") String> pieces) {
    String name = String.join("", pieces);
    try {
      assertThat(TemplateFinder.find(List.of(name), "a").parse(name)).isPresent();
    } catch (ContinuityException e) {
      assertThat(e).hasMessageContaining("file.rotated.names");
    }
  }

  @Provide
  Arbitrary<String> pieces() {
    return Arbitraries.of(
        "{",
        "}",
        "{yyyy}",
        "{MM-dd}",
        "up:1",
        "..",
        "{down:0}",
        "{epoch}",
        "{file}",
        "a",
        "\\E",
        "$1",
        "%i",
        "-",
        ".",
        "_",
        "2027",
        "01",
        "20270103",
        "0",
        "99",
        ".gz");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app.log                  | it needs a date
          app.log.%i               | {up:1}
          app.log.*                | {up:1}
          /var/log/app.log.{up:1}  | it is a file name
          app.{MM-dd}              | without yyyy
          app.{yyyy-dd}            | without MM
          app.{yyyy-MM-dd-hh}      | a date made of
          app.{up}                 | a counter such as
          app.{up:3..2}            | maximum
          app.{up:1}.{down:1}      | twice
          app.{up:1                | braces
          """)
  void aMistakeIsNamed(String template, String cause) {
    assertThatThrownBy(() -> new NameTemplate(template, "app.log")).hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app.log-20270103.gz                           | {file}-{yyyyMMdd}
          app.log-2027010314                            | {file}-{yyyyMMddHH}
          app.log.2027-01-03_14                         | {file}.{yyyy-MM-dd_HH}
          app.log.20270103-120000.gz                    | {file}.{yyyyMMdd-HHmmss}
          app.log.2027-01-02.12.gz app.log.2027-01-03.0 | {file}.{yyyy-MM-dd}.{up:0}
          postgresql-2027-01-03_000000.log              | postgresql-{yyyy-MM-dd_HHmmss}.log
          """)
  void namesThatCanMeanOnlyOneThingNeedNoDeclaration(String names, String template)
      throws Exception {
    assertThat(TemplateFinder.find(List.of(names.split(" ")), "app.log")).hasToString(template);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app.log.1 app.log.2.gz            | ={file}.{down:1} for logrotate
          app.log.0 app.log.1               | ={file}.{down:0} for logrotate
          app-3.log.gz                      | =app-{up:1}.log for Log4j 2
          app-2027-01-03-1.log.gz           | =app-{yyyy-MM-dd}-{up:1..7}.log for Log4j 2
          app-2027-01-03-14.log             | =app-{yyyy-MM-dd}-{HH}.log for hours
          app-03-01-2027.log                | =app-{dd-MM-yyyy}.log for the day first
          app.log.2027-01                   | ={file}.{yyyy-MM} for months
          app.log-20270103-1798977600       | ={file}-{yyyyMMdd}-{epoch} for Unix times
          app.log.1 app.log.2 app.log-20270103 | app.log-20270103 matches file.rotated.pattern
          """)
  void otherNamesGetTheLinesToChooseFrom(String names, String line) {
    assertThatThrownBy(() -> TemplateFinder.find(List.of(names.split(" ")), "app.log"))
        .hasMessageContaining(line);
  }

  @Property(seed = "1")
  void theRecordOfAListingSurvivesItsOffset(
      @ForAll @Size(max = 8) List<Integer> sizes,
      @ForAll @IntRange(max = 100_000) int files,
      @ForAll int period) {
    List<Content> earlier =
        sizes.stream().map(size -> new Content(size, size & Content.CHECKSUM_MASK)).toList();
    ListingRecord record = new ListingRecord(files + sizes.size(), earlier, files, period);

    assertThat(ListingRecord.parse(record.toString())).isEqualTo(record);
  }
}
