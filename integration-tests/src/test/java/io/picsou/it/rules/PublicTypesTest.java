package io.picsou.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the signatures of promised types mention no type that a release may change. */
class PublicTypesTest {
  private static final Pattern TYPE = Pattern.compile("io\\.picsou[\\w.$]*\\w");

  @Test
  void listedTypesMentionOnlyListedTypes() throws Exception {
    Set<Class<?>> listed = PromisedTypes.all();
    Set<String> names = listed.stream().map(Class::getName).collect(Collectors.toSet());
    List<String> signatures =
        listed.stream().flatMap(type -> ApiSignatures.declared(type).stream()).toList();

    assertThat(names).contains("io.picsou.rsm.EntryApplier", "io.picsou.testcontainers.EtcdLink");
    assertThat(signatures)
        .filteredOn(
            line -> !TYPE.matcher(line).results().map(MatchResult::group).allMatch(names::contains))
        .as("signatures with a type that docs/java-api.md does not list")
        .isEmpty();
  }

  @Test
  void recordedSignaturesMentionNoInternalType() throws Exception {
    assertThat(Files.readAllLines(Path.of("public-api.txt")))
        .filteredOn(line -> line.contains(".internal."))
        .isEmpty();
  }
}
