package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.rounds.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text file that {@code scripts/benchmarks.sh} writes for a measurement. */
record RawResult(String name, String text) {
  private static final Pattern BUILD = Pattern.compile("(?m)^picsou ([\\d.]+)\\+(\\p{XDigit}+);");
  private static final Pattern CPU_MODEL = Pattern.compile("; \\d+ CPUs \\((.+?)\\);");

  static RawResult read(Path results, String name) throws IOException {
    return new RawResult(name, Files.readString(results.resolve(name + ".txt")));
  }

  /** Reads the JSON file that {@code picsou bench} has written beside the text file. */
  static Results rounds(Path results, String name) throws IOException {
    return Results.JSON.readValue(results.resolve(name + ".json").toFile(), Results.class);
  }

  String release() {
    return build().group(1);
  }

  String commit() {
    return build().group(2);
  }

  String cpuModel() {
    Matcher model = CPU_MODEL.matcher(text);
    assertThat(model.find()).as("the CPU model of %s is known", name).isTrue();
    return model.group(1);
  }

  /** Returns the number after the first match of a regular expression at the start of a line. */
  double numberAfter(String label) {
    return numbersAfter(label).get(0);
  }

  /** Returns the median of the numbers after all such matches. */
  double medianAfter(String label) {
    List<Double> sorted = numbersAfter(label).stream().sorted().toList();
    return sorted.get(sorted.size() / 2);
  }

  private List<Double> numbersAfter(String label) {
    List<Double> numbers =
        Pattern.compile("(?m)^" + label + " +(\\d[\\d,]*(?:\\.\\d+)?)")
            .matcher(text)
            .results()
            .map(match -> Double.valueOf(match.group(1).replace(",", "")))
            .toList();
    assertThat(numbers).as("the numbers after '%s' in %s", label, name).isNotEmpty();
    return numbers;
  }

  private Matcher build() {
    Matcher build = BUILD.matcher(text);
    assertThat(build.find()).as("the committed build of %s is known", name).isTrue();
    return build;
  }
}
