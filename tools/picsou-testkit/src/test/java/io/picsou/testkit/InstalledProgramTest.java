package io.picsou.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledProgramTest {
  @TempDir private Path root;

  private Path program(String directory) throws IOException {
    Path file = Files.createDirectories(root.resolve(directory)).resolve("etcd");
    Files.writeString(file, "#!/bin/sh");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  @Test
  void itIsOnPathOrInTheCheckout() throws IOException {
    Path below = Files.createDirectories(root.resolve("checkout/module/target"));
    Path installed = program("checkout/.picsou/etcd/usr/bin");
    String path = root.resolve("nothing") + ":" + root.resolve("bin");
    assertThat(InstalledProgram.search("etcd", "etcd", path, below)).contains(installed);
    assertThat(InstalledProgram.search("etcd", "etcd", null, below)).contains(installed);
    Path preferred = program("bin");
    assertThat(InstalledProgram.search("etcd", "etcd", path, below)).contains(preferred);
  }

  @Test
  void aDirectoryIsNotAProgram() throws IOException {
    Files.createDirectories(root.resolve("bin/etcd"));

    assertThat(InstalledProgram.search("etcd", "etcd", root.resolve("bin").toString())).isEmpty();
  }

  @Test
  void withoutItTheErrorSaysWhatToInstall() {
    assertThatThrownBy(() -> InstalledProgram.find("etcd", "no-such-program"))
        .hasMessage("no no-such-program: run scripts/install.sh etcd");
  }
}
