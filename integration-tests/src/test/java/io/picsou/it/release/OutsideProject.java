package io.picsou.it.release;

import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user's Maven project outside the checkout, which gets Picsou only from the files of a release.
 *
 * @param logs receives the output of each command
 */
record OutsideProject(Path directory, Path logs) {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** Writes the release, and a local repository that shares all artifacts except Picsou's. */
  void prepare() throws Exception {
    run(
        List.of(
            TestFiles.examples().resolveSibling("scripts/dist.sh").toString(),
            release().toString()));
    Path cache = Path.of(System.getProperty("localRepository"));
    linkAllBut("io", cache, directory.resolve("cache"));
    linkAllBut("picsou", cache.resolve("io"), directory.resolve("cache/io"));
  }

  private static void linkAllBut(String name, Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> all = Files.list(from)) {
      for (Path each : all.filter(each -> !each.endsWith(name)).toList()) {
        Files.createSymbolicLink(to.resolve(each.getFileName()), each);
      }
    }
  }

  Path release() {
    return directory.resolve("dist");
  }

  String repositoryUrl() {
    return release().resolve("maven-repository").toUri().toString();
  }

  String maven(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("mvn", "-B", "-C"));
    command.add("--file=" + directory.resolve("pom.xml"));
    command.add("-Dmaven.repo.local=" + directory.resolve("cache"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  /** Returns the output of a command, and fails unless the command succeeds. */
  String run(List<String> command) throws Exception {
    Path output = Files.createTempFile(logs, "output", ".txt");
    new ServerProcess(command.toString(), Host.loopback("command"), output).run(command, TIMEOUT);
    return Files.readString(output);
  }
}
