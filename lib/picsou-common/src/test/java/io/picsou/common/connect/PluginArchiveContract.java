package io.picsou.common.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/**
 * The checks that every plugin archive must pass. Each subclass lists its archive's libraries,
 * without versions, in the resource {@code archive.txt}.
 */
public abstract class PluginArchiveContract {
  private static final String VERSION = "-\\d[\\w.-]*?(\\.Final)?(-jre)?(?=(-linux\\S*)?\\.jar$)";
  private static final Path ARCHIVE = Path.of(System.getProperty("picsou.archive"));

  @Test
  void hasOneTopDirectory() throws IOException {
    String top = ARCHIVE.getFileName().toString().replace("-plugin.zip", "/");

    assertThat(files()).allSatisfy(file -> assertThat(file).startsWith(top));
  }

  @Test
  void hasTheLibrariesOfTheList() throws IOException {
    assertThat(libraries()).isEqualTo(expected());
  }

  /** The layout of Confluent's components. */
  @Test
  void containsTheManifestDocsAndExamples() throws IOException {
    assertThat(files().stream().map(file -> file.substring(file.indexOf('/') + 1)))
        .contains(
            "manifest.json",
            "doc/LICENSE",
            "doc/NOTICE",
            "doc/README.md",
            "doc/docs/operations.md",
            "doc/docs/guides/security.md",
            "doc/examples/connect/a/etcd-source.json",
            "assets/picsou.svg")
        .anyMatch(file -> file.matches("etc/a/.*\\.json"))
        .anyMatch(file -> file.matches("etc/b/.*\\.json"))
        .allMatch(file -> file.matches("manifest.json|(assets|doc|etc|lib)/.*"));
    String version =
        ARCHIVE.getFileName().toString().replaceAll("^picsou-connect-\\w+-|-plugin.zip$", "");
    assertThat(text("manifest.json"))
        .contains("\"version\": \"" + version + "\"")
        .doesNotContain("${");
  }

  @Test
  void namesTheLicenceOfEachThirdPartyLibrary() throws IOException {
    assertThat(List.of(text("doc/NOTICE").split("[\\s,]+")))
        .containsAll(
            libraries().stream()
                .filter(name -> !name.matches("(zz-)?picsou-.*"))
                .map(name -> name.replaceFirst("(-linux-\\w+)?\\.jar$", ""))
                .toList());
  }

  @Test
  void omitsLibrariesThatTheWorkerProvides() throws IOException {
    assertThat(files())
        .noneMatch(file ->
            file.matches(".*/(kafka|connect-api|connect-json|slf4j|lz4|snappy|log4j)[^/]*jar"));
  }

  @Test
  void hasEachLibraryInOneVersion() throws IOException {
    assertThat(files().stream().map(file -> file.replaceFirst(VERSION, "")))
        .doesNotHaveDuplicates();
  }

  private static List<String> files() throws IOException {
    try (ZipFile zip = new ZipFile(ARCHIVE.toFile())) {
      return zip.stream()
          .filter(entry -> !entry.isDirectory())
          .map(entry -> entry.getName())
          .toList();
    }
  }

  private static List<String> libraries() throws IOException {
    return files().stream()
        .filter(file -> file.endsWith(".jar"))
        .map(file -> file.substring(file.lastIndexOf('/') + 1).replaceFirst(VERSION, ""))
        .sorted()
        .toList();
  }

  private static String text(String name) throws IOException {
    try (ZipFile zip = new ZipFile(ARCHIVE.toFile())) {
      String top = zip.stream().findFirst().orElseThrow().getName().replaceFirst("/.*", "/");
      return new String(
          zip.getInputStream(zip.getEntry(top + name)).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private List<String> expected() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("archive.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}
