package io.picsou.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.PicsouProcess;
import io.picsou.common.local.BoundProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * The plugins and the command of the release from which users upgrade. They are built from the git
 * history once, and then kept in the user's cache. {@code -Dpicsou.previous=FOLDER} names a built
 * checkout to use instead.
 *
 * @param directory holds the two plugin archives, the Testcontainers library, the benchmarks, and
 *     the jars of the command in {@code lib}
 */
record PreviousRelease(Path directory) {
  /** Release 1.9.0. */
  private static final String COMMIT = "531d95940fc167f65bd97ca79f143678e1032a1f";

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final List<String> PLUGINS =
      List.of("picsou-connect-source", "picsou-connect-sink");
  private static final String COMMAND = "tools/picsou-cli";
  private static final String TESTCONTAINERS = "tools/picsou-testcontainers";
  private static final String BENCH = "tools/picsou-bench";

  /** Increment this when {@link #collect} copies other files, so that caches are filled again. */
  private static final int LAYOUT = 2;

  /** A first build also downloads its dependencies. */
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

  /**
   * Returns the release, and builds it if necessary.
   *
   * @param work an empty directory for the build and its log
   */
  static PreviousRelease get(Path work) throws IOException, InterruptedException {
    String checkout = System.getProperty("picsou.previous");
    if (checkout != null) {
      return new PreviousRelease(collect(Path.of(checkout), work.resolve("previous")));
    }
    Path cached = cache().resolve("releases").resolve(COMMIT + "-" + LAYOUT);
    Path releases = Files.createDirectories(cached.getParent());
    try (FileChannel lock =
        FileChannel.open(
            releases.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // A test in another JVM may be building it, which the timeout of that build limits.
      lock.lock();
      if (!Files.isDirectory(cached)) {
        Path built = collect(build(work), Files.createTempDirectory(releases, ""));
        Files.move(built, cached, StandardCopyOption.ATOMIC_MOVE);
      }
    }
    return new PreviousRelease(cached);
  }

  /** Unpacks both plugins under a worker's {@code plugin.path}. */
  void installPlugins(Path pluginPath) {
    PLUGINS.forEach(plugin -> TestFiles.unpack(directory.resolve(plugin + ".zip"), pluginPath));
  }

  /** Starts the release's {@code picsou} command in a directory. */
  PicsouProcess start(Path workingDirectory, List<String> arguments) throws IOException {
    String classPath = directory.resolve("lib") + File.separator + "*";
    return PicsouProcess.startFrom(classPath, workingDirectory, arguments);
  }

  /** Returns the paths of all jars, including those of third parties. */
  List<String> jars() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.map(Path::toString).filter(file -> file.endsWith(".jar")).toList();
    }
  }

  /** Returns the directory that scripts/lib.sh calls PICSOU_CACHE. */
  private static Path cache() {
    String all = System.getenv().getOrDefault("XDG_CACHE_HOME", home() + "/.cache");
    return Path.of(System.getenv().getOrDefault("PICSOU_CACHE", all + "/picsou"));
  }

  private static String home() {
    return System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
  }

  private static Path build(Path work) throws IOException, InterruptedException {
    Path log = work.resolve("build.log");
    if (run(ROOT, log, List.of("git", "cat-file", "-e", COMMIT)) != 0) {
      String reason =
          "COMPATIBILITY WITH THE PREVIOUS RELEASE IS NOT TESTED, because this clone lacks the commit %s. Run 'git fetch --unshallow', or set -Dpicsou.previous to a built checkout of it."
              .formatted(COMMIT);
      System.err.printf("%n[WARNING] %s%n%n", reason);
      Assumptions.abort(reason);
    }
    Path archive = work.resolve("sources.zip");
    Path sources = work.resolve("sources");
    // Compiling the tests would take as long as the rest of the build.
    mustRun(ROOT, log, List.of("git", "archive", "--output=" + archive, COMMIT, ":!*/src/test/*"));
    TestFiles.unpack(archive, sources);
    List<String> maven = new ArrayList<>(List.of("mvn", "-B", "-ntp", "package"));
    maven.addAll(
        List.of(
            "-DskipTests",
            // The release's version of this plugin does not run on Maven 3.10.
            "-Dflatten.skip",
            "--also-make",
            "--projects",
            String.join(",", COMMAND, TESTCONTAINERS, BENCH)));
    mustRun(sources, log, maven);
    return sources;
  }

  /** Copies the release files out of a built checkout, and returns their new directory. */
  private static Path collect(Path checkout, Path release) throws IOException {
    Path lib = Files.createDirectories(release.resolve("lib"));
    for (String plugin : PLUGINS) {
      Path archive = TestFiles.only(checkout.resolve(plugin).resolve("target"), "*-plugin.zip");
      Files.copy(archive, release.resolve(plugin + ".zip"));
    }
    for (String module : List.of(TESTCONTAINERS, BENCH)) {
      Path jar = TestFiles.only(checkout.resolve(module).resolve("target"), "*[0-9].jar");
      Files.copy(jar, release.resolve(Path.of(module).getFileName() + ".jar"));
    }
    Path command = checkout.resolve(COMMAND);
    Files.copy(
        TestFiles.only(command.resolve("target"), "*[0-9].jar"), lib.resolve("picsou-cli.jar"));
    String classPath = Files.readString(command.resolve("target/class-path")).strip();
    for (String jar : classPath.split(File.pathSeparator, -1)) {
      Files.copy(Path.of(jar), lib.resolve(Path.of(jar).getFileName()));
    }
    return release;
  }

  private static void mustRun(Path directory, Path log, List<String> command)
      throws IOException, InterruptedException {
    int exitCode = run(directory, log, command);
    assertThat(exitCode).as("the exit code of %s%n%s", command, Files.readString(log)).isZero();
  }

  private static int run(Path directory, Path log, List<String> command)
      throws IOException, InterruptedException {
    Process process =
        BoundProcess.builder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean ended = process.waitFor(BUILD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(ended).as("%s has ended; see %s", command, log).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }
}
