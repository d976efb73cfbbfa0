package io.picsou.it.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last step of {@code make build}, in a checkout that has only what it needs. */
class UnpackPluginsIT {
  @TempDir private Path checkout;

  @Test
  void examplesWhosePermissionsCannotBeChangedDoNotFailTheBuild() throws Exception {
    for (String script : List.of("scripts/lib.sh", "scripts/dist.sh")) {
      Files.copy(TestFiles.examples().resolveSibling(script), newFile(script));
    }
    Files.writeString(newFile("pom.xml"), "<revision>1</revision>\n");
    for (String module : List.of("picsou-connect-source", "picsou-connect-sink")) {
      Files.copy(TestFiles.sinkArchive(), newFile(module + "/target/" + module + "-1-plugin.zip"));
    }
    Files.createFile(newFile("integration-tests/kafka-newest/target/jmx-exporter/agent.jar"));
    for (String example : List.of("compose", "connect", "grafana", "prometheus")) {
      Path file = Files.createFile(newFile("examples/" + example + "/file"));
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
    // It fails as on a read-only file system.
    Path chmod = Files.writeString(newFile("bin/chmod"), "#!/bin/sh\nexit 1\n");
    assertThat(chmod.toFile().setExecutable(true)).isTrue();

    ProcessBuilder script = new ProcessBuilder("bash", "scripts/dist.sh", "--unpack-plugins");
    script.environment().put("PATH", chmod.getParent() + ":" + System.getenv("PATH"));
    Process process = script.directory(checkout.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output).contains("may be unable to read");
    assertThat(checkout.resolve("build/run-make-build-first.env"))
        .content()
        .matches("PICSOU_SECRET=.*BEGIN PRIVATE KEY.*\n")
        .contains("BEGIN CERTIFICATE");
    assertThat(Files.getPosixFilePermissions(checkout.resolve("build/run-make-build-first.env")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  private Path newFile(String name) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    return file;
  }
}
