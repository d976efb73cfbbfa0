package io.picsou.it.release;

import static io.picsou.it.fixtures.ContainerFixture.KAFKA_IMAGE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.ConnectContainer;
import io.picsou.testcontainers.FileLink;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link FileLink} behaves the same whether or not the Docker engine sees its directory. */
@Tag("slow")
class FileLinkDirectoryIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private static Path release;
  @TempDir private Path directory;

  @BeforeAll
  static void collectThePlugins() throws IOException {
    for (Path archive : List.of(TestFiles.sourceArchive(), TestFiles.sinkArchive())) {
      Files.copy(archive, release.resolve(archive.getFileName()));
    }
  }

  @Test
  void aVisibleDirectoryIsMountedWithTheSharedLabel() throws IOException {
    try (FileLink link = new FileLink(release, directory)) {
      // No container may use an image that the customizer replaces. Nothing can pull this name.
      link.withImage("Invalid").withChanges(container -> container.setDockerImageName(KAFKA_IMAGE));
      replicate(link);

      assertThat(link.workerA().getContainerInfo().getMounts())
          .filteredOn(mount -> mount.getDestination().getPath().equals("/tmp/picsou"))
          .singleElement()
          .satisfies(mount -> assertThat(mount.getMode()).isEqualTo("rw,z"));
    }
  }

  /** The engine sees only an empty directory, because the test mounts over it in a namespace. */
  @Test
  @Tag("ci")
  void aHiddenDirectoryIsCopied(@TempDir Path hidden) throws Exception {
    List<String> command = new ArrayList<>();
    if (!Files.getAttribute(directory, "unix:uid").equals(0)) {
      command.addAll(List.of("sudo", "-n", "--preserve-env"));
    }
    command.addAll(List.of("unshare", "--mount", "sh", "-c"));
    // Unlike tmpfs, the file system of a disk reuses the inodes of deleted files.
    command.add("mount --bind \"$0\" \"$1\" && shift && exec \"$@\"");
    command.addAll(List.of(hidden.toString(), directory.toString()));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(getClass().getName(), release.toString(), directory.toString()));
    Path log = TestFiles.workDirectory(getClass()).resolve("hidden.log");

    new ServerProcess("the test in the namespace", Host.loopback("test"), log)
        .run(command, Duration.ofMinutes(10));

    assertThat(directory).isEmptyDirectory();
  }

  /** Runs in the mount namespace, with the release and the directory as its arguments. */
  public static void main(String[] arguments) throws IOException {
    FileLink link = new FileLink(Path.of(arguments[0]), Path.of(arguments[1]));
    List<String> lines;
    try (link) {
      lines = replicate(link);
      changeOtherFiles(Path.of(arguments[1], "other files"), link.workerA());

      link.workerB().kill();
      assertThatThrownBy(() -> link.awaitCopies(List.of(), Duration.ofSeconds(1)))
          .hasMessageContaining("The Docker engine does not see " + arguments[1]);
    }
    assertThat(Files.readAllLines(link.copy(0))).isEqualTo(lines);
  }

  /** Writes and rotates the logs before the start, while the link runs, and while it is down. */
  private static List<String> replicate(FileLink link) throws IOException {
    link.withSetting("orders-reader", "file.rotated.names", "{file}.{down:1}");
    List<String> lines = new ArrayList<>();
    append(link, lines);
    rotate(link);
    append(link, lines);
    link.start();
    link.awaitCopies(lines, TIMEOUT);

    append(link, lines);
    rotate(link);
    append(link, lines);
    // An application reads the copies without the link's methods.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(Files.readAllLines(link.copy(2))).isEqualTo(lines));
    link.awaitCopies(lines, TIMEOUT);

    List<ConnectContainer> workers = List.of(link.workerA(), link.workerB());
    workers.forEach(ConnectContainer::kill);
    for (int rotation = 0; rotation < 2; rotation++) {
      append(link, lines);
      rotate(link);
    }
    append(link, lines);
    workers.forEach(ConnectContainer::restart);
    link.awaitCopies(lines, TIMEOUT);
    return lines;
  }

  private static void changeOtherFiles(Path directory, ConnectContainer worker) throws IOException {
    Files.createDirectory(directory);
    // The test's user must be able to delete this directory's files if root has created them.
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path file = Files.writeString(directory.resolve("file"), "a long line\n");
    Path symbolicLink = Files.createSymbolicLink(directory.resolve("link"), file.getFileName());
    awaitOutput(worker, "cat link", "a long line\n");

    Files.writeString(file, "short\n");
    awaitOutput(worker, "cat link", "short\n");

    // The hard link stands for a reader that has the file open while a rotator compresses it.
    awaitOutput(worker, "ln -f file /tmp/open && echo linked", "linked\n");
    Files.writeString(file, "last\n", APPEND);
    Files.delete(file);
    Files.writeString(file, "next\n");
    awaitOutput(worker, "cat /tmp/open file", "short\nlast\nnext\n");

    Files.delete(symbolicLink);
    Files.delete(file);
    Files.createFile(directory.resolve("new"));
    awaitOutput(worker, "ls; cat new", "new\n");
  }

  private static void awaitOutput(ConnectContainer worker, String command, String output) {
    String script = "cd '/tmp/picsou/other files' && " + command;
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(worker.execInContainer("sh", "-c", script).getStdout()).isEqualTo(output));
  }

  private static void append(FileLink link, List<String> lines) {
    String line = "order " + (lines.size() + 1) + " costs 5 €";
    link.append(line);
    lines.add(line);
  }

  /** Renames the files as logrotate does, and keeps four rotated ones. */
  private static void rotate(FileLink link) throws IOException {
    for (int replica = 0; replica < 3; replica++) {
      String log = link.log(replica).toString();
      for (int number = 3; number >= 0; number--) {
        Path file = Path.of(number == 0 ? log : log + "." + number);
        if (Files.exists(file)) {
          Files.move(file, Path.of(log + "." + (number + 1)), REPLACE_EXISTING);
        }
      }
    }
  }
}
