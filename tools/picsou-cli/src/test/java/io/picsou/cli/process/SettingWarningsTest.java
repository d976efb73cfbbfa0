package io.picsou.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingWarningsTest {
  @ParameterizedTest
  @ValueSource(strings = {"\"/app/\"", "/a/, '/b/'", "“/app/”", "/app/ # orders", "/app/\u00A0"})
  void warnsOfTextThatBecomesPartOfAPrefix(String value) {
    assertThat(SettingWarnings.find("a.etcd.include.prefixes=" + value)).hasSize(1);
    assertThat(SettingWarnings.find("to-prefix=" + value)).hasSize(1);
    assertThat(SettingWarnings.find("etcd.password=" + value)).isEmpty();
  }

  @Test
  void acceptsUnusualPrefixes() {
    assertThat(SettingWarnings.find("etcd.include.prefixes=/o'neil/, /c#/, /my app/,/a//b"))
        .isEmpty();
  }

  @Test
  void warnsOfARepeatedSettingOnlyIfAValueIsLost() {
    assertThat(SettingWarnings.find("a=1\nb=1\n#b=2\nb : 1\n a 2"))
        .containsExactly("a is set more than once, and only its last value counts.");
  }
}
