package io.picsou.it;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** The rooms of the house and the arrows between them, as docs/architecture.md draws them. */
class RoomsTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.picsou");

  @Test
  void arrowsPointOneWay() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("core")
        .definedBy("io.picsou.core..")
        .layer("local")
        .definedBy("io.picsou.local..")
        .layer("transport")
        .definedBy("io.picsou.transport..")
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
        .mayOnlyBeAccessedByLayers("measurements")
        .whereLayer("source")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("sink")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("config")
        .mayOnlyBeAccessedByLayers("source", "sink", "runner", "command")
        .whereLayer("rsm")
        .mayOnlyBeAccessedByLayers("source", "sink", "kafka baseline", "command", "measurements")
        .whereLayer("transport")
        .mayOnlyBeAccessedByLayers("rsm", "source", "sink", "command", "measurements")
        .check(CLASSES);
  }

  @Test
  void packagesDoNotGoInCircles() {
    slices().matching("io.picsou.(**)").should().beFreeOfCycles().check(CLASSES);
  }
}
