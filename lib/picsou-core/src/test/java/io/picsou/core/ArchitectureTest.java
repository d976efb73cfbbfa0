package io.picsou.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/**
 * The core and its strategies are pure functions of their inputs: every race can be replayed from a
 * seed.
 */
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.picsou.core");

  @Test
  void needsTheJdkAlone() {
    classes()
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.picsou.core..",
            "java.lang",
            "java.lang.invoke",
            "java.lang.runtime",
            "java.math",
            "java.nio",
            "java.nio.charset",
            "java.security",
            "java.security.spec",
            "java.time",
            "java.util",
            "java.util.function",
            "java.util.stream",
            "java.util.zip")
        .because("threads, sockets, files and loggers live outside the protocol")
        .check(CLASSES);
  }

  @Test
  void readsNoClockAndStartsNoThread() {
    noClasses()
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .accessClassesThat()
        .belongToAnyOf(Thread.class, Runtime.class, ProcessBuilder.class, java.time.Clock.class)
        .orShould()
        .callMethod(java.time.Instant.class, "now")
        .because("time is an argument")
        .check(CLASSES);
  }

  @Test
  void usesNoUnseededRandomness() {
    noClasses()
        .should()
        .callConstructor(java.util.Random.class)
        .orShould()
        .callMethod(Math.class, "random")
        .orShould()
        .callMethod(java.util.UUID.class, "randomUUID")
        .because("a run must be repeatable from its seed")
        .check(CLASSES);
  }

  @Test
  void packagesAreLayered() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .ensureAllClassesAreContainedInArchitecture()
        .layer("strategy")
        .definedBy("io.picsou.core.strategy..")
        .layer("baseline")
        .definedBy("io.picsou.core.baseline..")
        .layer("picsou")
        .definedBy("io.picsou.core.picsou..")
        .layer("vouch")
        .definedBy("io.picsou.core.vouch..")
        .layer("multipath")
        .definedBy("io.picsou.core.multipath..")
        .layer("half")
        .definedBy("io.picsou.core.half..")
        .layer("pace")
        .definedBy("io.picsou.core.pace..")
        .layer("gc")
        .definedBy("io.picsou.core.gc..")
        .layer("proof")
        .definedBy("io.picsou.core.proof..")
        .layer("quack")
        .definedBy("io.picsou.core.quack..")
        .layer("schedule")
        .definedBy("io.picsou.core.schedule..")
        .layer("protocol")
        .definedBy("io.picsou.core.protocol..")
        .layer("cluster")
        .definedBy("io.picsou.core.cluster..")
        .layer("entry")
        .definedBy("io.picsou.core.entry..")
        .whereLayer("strategy")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("picsou")
        .mayOnlyBeAccessedByLayers("strategy")
        .whereLayer("baseline")
        .mayOnlyBeAccessedByLayers("strategy")
        .whereLayer("vouch")
        .mayOnlyBeAccessedByLayers("picsou")
        .whereLayer("multipath")
        .mayOnlyBeAccessedByLayers("picsou")
        .whereLayer("half")
        .mayOnlyBeAccessedByLayers("picsou", "baseline")
        .whereLayer("pace")
        .mayOnlyBeAccessedByLayers("picsou", "multipath", "baseline", "quack", "gc")
        .whereLayer("gc")
        .mayOnlyBeAccessedByLayers("picsou", "multipath", "baseline", "half", "quack", "vouch")
        .whereLayer("proof")
        .mayOnlyBeAccessedByLayers("picsou", "vouch")
        .whereLayer("quack")
        .mayOnlyBeAccessedByLayers("picsou", "multipath", "baseline", "half", "vouch")
        .whereLayer("schedule")
        .mayOnlyBeAccessedByLayers("picsou", "multipath", "baseline", "quack", "vouch")
        .check(CLASSES);
  }
}
