package io.picsou.lab.demo.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstallationTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "etcd Version: 3.3.25, true",
    "etcdctl version: 3.3.25, true",
    "etcd Version: 3.4.23, false",
    "etcd Version: 3.10.0, false",
    "'', false"
  })
  void theDemoAndItsScriptNameAnEtcdThatIsTooOld(String output, boolean isRefused)
      throws Exception {
    for (String name : List.of("etcd", "etcdctl")) {
      Path program =
          Files.writeString(directory.resolve(name), "#!/bin/sh\necho '" + output + "'\n");
      assertThat(program.toFile().setExecutable(true)).isTrue();
    }
    ProcessBuilder script =
        new ProcessBuilder("../../scripts/install.sh", "etcd").redirectErrorStream(true);
    script.environment().put("PATH", directory + ":" + System.getenv("PATH"));
    Process process = script.start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor() != 0).as(printed).isEqualTo(isRefused);
    if (isRefused) {
      assertThat(printed).contains("has version 3.3.25");
      assertThatThrownBy(() -> Installation.refuseOldVersion(directory.resolve("etcd")))
          .hasMessageContaining("has version 3.3.25");
    } else {
      assertThatCode(() -> Installation.refuseOldVersion(directory.resolve("etcd")))
          .doesNotThrowAnyException();
    }
  }
}
