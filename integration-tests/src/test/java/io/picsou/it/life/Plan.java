package io.picsou.it.life;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of one run, which begins with running servers and no connectors. */
record Plan(List<Step> steps) {
  /** Parses steps that are separated by commas or whitespace. */
  static Plan parse(String text) {
    return new Plan(Stream.of(text.strip().split("[,\\s]+")).map(Step::parse).toList());
  }

  @Override
  public String toString() {
    return steps.stream().map(Step::toString).collect(Collectors.joining(","));
  }
}
