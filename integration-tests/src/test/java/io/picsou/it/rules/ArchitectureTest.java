package io.picsou.it.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** The command leaves stored keys to the libraries, and Connect's JSON to its REST client. */
class ArchitectureTest {
  private static final JavaClasses COMMAND =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.picsou.cli", "io.picsou.standby.pair");

  @Test
  void theCommandBuildsNoStoredKeyOrEtcdRequest() {
    noClasses()
        .should()
        .accessClassesThat()
        .haveNameMatching("io\\.etcd\\..*(Request|Compare|Builder).*")
        .orShould()
        .accessClassesThat()
        .haveNameMatching("io\\.picsou\\..*\\.(Requests|(Sink|Mirror|Lease|Reserved)Keys)")
        .check(COMMAND);
  }

  @Test
  void theConnectorPlannerIsPure() {
    noClasses()
        .that()
        .resideInAPackage("..pair.planner")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            ".*\\.(System|Thread|Instant|Random|Time|Timer|ProgressOutput|ConnectCluster|ConnectClient|DrainRequest)")
        .check(COMMAND);
  }

  /** {@code ConnectCluster} builds the bodies of requests. */
  @Test
  void onlyTheRestClientReadsJsonTrees() {
    noClasses()
        .that()
        .resideInAnyPackage("..cli.connect..", "..cli.status..", "io.picsou.standby.pair..")
        .and()
        .resideOutsideOfPackage("..pair.rest")
        .and()
        .doNotHaveSimpleName("ConnectCluster")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(JsonNode.class)
        .check(COMMAND);
  }
}
