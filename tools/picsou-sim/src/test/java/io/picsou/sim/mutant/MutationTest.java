package io.picsou.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the simulator detects every broken variant of the protocol. A table lists the seed
 * that detects each one. If that seed no longer does, the test searches for the first one that
 * does.
 */
@Tag("slow")
class MutationTest {
  private static final Path TABLE = Path.of("src/test/resources/broken-variants.txt");
  private static final int SEED = 3;

  @ParameterizedTest
  @MethodSource("mutants")
  void isCaughtWhereTheTableSays(Mutant mutant) throws Exception {
    String row = row(mutant);

    if (!row.equals(rowOf(mutant, caught(mutant, seed(row), 1)))) {
      String[] first = caught(mutant, 1, mutant.seeds());
      assertThat(first).as("caught within %d seeds", mutant.seeds()).isNotNull();
      assertThat(row).as("the row of the table").isEqualTo(rowOf(mutant, first));
    }
  }

  @Test
  void theProtocolItselfPassesTheSameSeeds() throws IOException {
    Set<String> passed = new HashSet<>();
    for (Mutant mutant : Mutants.ALL) {
      int seed = seed(row(mutant));
      if (passed.add(mutant.profileName() + seed)) {
        assertThat(MutantRunner.firstCatch(seed, 1, mutant.profileName()))
            .as("seed %d", seed)
            .isNull();
      }
    }
  }

  /** Which checker notices a variant first, from a seed on, and at which; null if none does. */
  private static String[] caught(Mutant mutant, int from, int seeds) throws Exception {
    Class<?> probe = new MutantLoader(mutant).loadClass(MutantRunner.class.getName());
    return (String[])
        probe
            .getMethod("firstCatch", int.class, int.class, String.class)
            .invoke(null, from, seeds, mutant.profileName());
  }

  private static String rowOf(Mutant mutant, String[] caught) {
    return caught == null
        ? ""
        : "| %s | `%s` | %s | %s |".formatted(mutant, caught[0], caught[1], mutant.seeds());
  }

  /** Returns a variant's row of the table, or a row with seed 1 if it has none yet. */
  private static String row(Mutant mutant) throws IOException {
    return Files.readAllLines(TABLE).stream()
        .filter(line -> line.startsWith("| " + mutant + " |"))
        .findFirst()
        .orElse("| %s | | 1 | |".formatted(mutant));
  }

  private static int seed(String row) {
    return Integer.parseInt(row.split("\\|")[SEED].strip());
  }

  static Stream<Mutant> mutants() {
    return Mutants.ALL.stream();
  }
}
