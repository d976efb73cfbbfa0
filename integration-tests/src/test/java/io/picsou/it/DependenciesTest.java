package io.picsou.it;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between modules, as docs/architecture.md lists them. */
class DependenciesTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.picsou");

  @Test
  void modulesDependOnEachOtherInOneDirection() {
    // The classes of picsou-common kept their released package names, so only their location
    // distinguishes them from the transport.
    DescribedPredicate<JavaClass> common =
        DescribedPredicate.describe(
            "in picsou-common",
            type ->
                type.getSource()
                    .filter(source -> source.getUri().toString().contains("/picsou-common/"))
                    .isPresent());
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("core")
        .definedBy("io.picsou.core..")
        .layer("local")
        .definedBy("io.picsou.local..")
        .layer("transport")
        .definedBy(resideInAPackage("io.picsou.transport..").and(not(common)))
        .layer("common")
        .definedBy(resideInAPackage("io.picsou.transport..").and(common))
        .layer("rsm")
        .definedBy("io.picsou.rsm..")
        .layer("config")
        .definedBy("io.picsou.connect.config..")
        .layer("source")
        .definedBy("io.picsou.connect.source..")
        .layer("sink")
        .definedBy("io.picsou.connect.sink..")
        .layer("kafka baseline")
        .definedBy("io.picsou.baseline.kafka..")
        .layer("runner")
        .definedBy("io.picsou.runner..")
        .layer("command")
        .definedBy("io.picsou.cli..")
        .layer("measurements")
        .definedBy("io.picsou.bench..")
        .whereLayer("local")
        .mayNotAccessAnyLayer()
        .whereLayer("measurements")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("command")
        .mayOnlyBeAccessedByLayers("measurements")
        .whereLayer("runner")
        .mayOnlyBeAccessedByLayers("command", "measurements")
        .whereLayer("kafka baseline")
        .mayOnlyBeAccessedByLayers("command", "measurements")
        .whereLayer("source")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("sink")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("config")
        .mayOnlyBeAccessedByLayers("source", "sink", "runner", "command")
        .whereLayer("rsm")
        .mayOnlyBeAccessedByLayers("source", "sink", "kafka baseline", "command", "measurements")
        .whereLayer("transport")
        .mayOnlyBeAccessedByLayers("source", "sink", "command", "measurements")
        .whereLayer("common")
        .mayOnlyBeAccessedByLayers(
            "transport", "rsm", "kafka baseline", "source", "sink", "command", "measurements")
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    // The public API fixes two packages that hold both entry points and the value types that their
    // implementation uses. Only their calls into that implementation are exempt.
    slices()
        .matching("io.picsou.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            JavaClass.Predicates.resideInAPackage("io.picsou.rsm.etcd"),
            JavaClass.Predicates.resideInAPackage("io.picsou.rsm.etcd.internal.."))
        .ignoreDependency(
            JavaClass.Predicates.resideInAPackage("io.picsou.transport"),
            JavaClass.Predicates.resideInAPackage("io.picsou.transport.internal.."))
        .check(CLASSES);
  }
}
