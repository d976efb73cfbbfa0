package io.picsou.lab.bench.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundingTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "2627698; 2,600,000",
        "45.2; 45",
        "9.96; 10",
        "1; 1.0",
        "0.5; 0.50",
        "0.0314; 0.031",
        "0; 0"
      })
  void keepsTwoSignificantDigits(double value, String text) {
    assertThat(Rounding.twoDigits(value)).isEqualTo(text);
  }
}
