package io.picsou.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.picsou.it.fixtures.TestFiles;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Integration tests run in several JVMs at once, and empty their {@linkplain
 * TestFiles#workDirectory work directory} when their class is initialized. A class that uses one of
 * them could therefore delete the files of servers that are running.
 */
class TestIsolationTest {
  @Test
  void noClassUsesAnIntegrationTest() {
    List<JavaClass> tests =
        new ClassFileImporter()
            .importPackages("io.picsou.it").stream()
                .filter(type -> type.getSimpleName().endsWith("IT"))
                .toList();

    assertThat(tests).isNotEmpty();
    assertThat(tests)
        .flatMap(JavaClass::getDirectDependenciesToSelf)
        .filteredOn(use -> !isNested(use))
        .isEmpty();
  }

  private static boolean isNested(Dependency use) {
    return use.getOriginClass().getName().startsWith(use.getTargetClass().getName() + "$");
  }
}
