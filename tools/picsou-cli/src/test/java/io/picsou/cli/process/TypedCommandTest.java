package io.picsou.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TypedCommandTest {
  @Test
  void quotesArgumentsForTheShell() {
    assertThat(TypedCommand.of(List.of("promote", "b0:2379,b1:2379", "--prefix", "it's $x/")))
        .isEqualTo("picsou promote b0:2379,b1:2379 --prefix 'it'\\''s $x/'");
  }

  @Test
  void omitsPasswords() {
    String typed =
        "promote --user=root:a:b --password hidden --dest-user me:hidden --dest-password=hidden --lost";
    assertThat(TypedCommand.of(List.of(typed.split(" ", -1))))
        .isEqualTo("picsou promote --user root --dest-user me --lost");
  }
}
