package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.images.builder.Transferable;

/**
 * Checks that this library works with the Testcontainers on the class path. The build runs it with
 * the newest and with the oldest supported version. It needs no container engine.
 */
class LinkageTest {
  @Test
  void everyLibraryMemberThatIsUsedExists() {
    List<JavaAccess<?>> accesses =
        new ClassFileImporter()
            .importPath("target/classes").stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().getName().matches("(org|com)\\..*"))
                .toList();

    assertThat(accesses)
        .isNotEmpty()
        .filteredOn(access -> access.getTarget().resolveMember().isEmpty())
        .isEmpty();
  }

  @Test
  void unpacksAReleaseArchiveForAContainer(@TempDir Path directory) throws IOException {
    Path archive = directory.resolve("picsou.tar.gz");
    try (var tar =
        new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(archive)))) {
      Transferable.of("the launcher").transferTo(tar, "top/picsou");
    }
    ByteArrayOutputStream sent = new ByteArrayOutputStream();

    try (var tar = new TarArchiveOutputStream(sent)) {
      new ArchiveContent(archive).transferTo(tar, "/opt/home");
    }

    assertThat(sent.toString(UTF_8))
        .contains("opt/home/picsou", "the launcher")
        .doesNotContain("top/");
  }
}
