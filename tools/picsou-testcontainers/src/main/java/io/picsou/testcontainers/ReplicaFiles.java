package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The logs and the copies of a {@link FileLink}, with the names that the quick start uses. */
record ReplicaFiles(Path directory) {
  static final int REPLICAS = 3;

  Path log(int replica) {
    return directory.resolve("a-" + Objects.checkIndex(replica, REPLICAS) + ".txt");
  }

  Path copy(int replica) {
    return directory.resolve("b-" + Objects.checkIndex(replica, REPLICAS) + ".txt");
  }

  /** Creates missing logs. The workers may run as another user, who needs access to them. */
  void prepare() {
    if (!Files.isDirectory(directory)) {
      throw new IllegalArgumentException(directory + " is not a directory");
    }
    try {
      grant(directory, "rwxrwxrwx");
      for (int replica = 0; replica < REPLICAS; replica++) {
        append(replica, List.of());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot prepare the directory " + directory, e);
    }
  }

  /** Adds missing permissions. It changes nothing otherwise, because only the owner may do that. */
  private static void grant(Path path, String permissions) throws IOException {
    if (Files.getFileAttributeView(path, PosixFileAttributeView.class) != null) {
      Set<PosixFilePermission> all = new HashSet<>(Files.getPosixFilePermissions(path));
      if (all.addAll(PosixFilePermissions.fromString(permissions))) {
        Files.setPosixFilePermissions(path, all);
      }
    }
  }

  void append(int replica, List<String> lines) {
    StringBuilder text = new StringBuilder();
    lines.forEach(line -> text.append(line).append('\n'));
    try {
      // After a rotation, the log is a new file, which the worker must be able to read too.
      grant(Files.writeString(log(replica), text, CREATE, APPEND), "r--r--r--");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a sentence for each copy that does not consist of exactly these lines. */
  List<String> differences(List<String> expected) {
    List<String> differences = new ArrayList<>();
    for (int replica = 0; replica < REPLICAS; replica++) {
      Path copy = copy(replica);
      difference(completeLines(copy), expected)
          .ifPresent(text -> differences.add(copy.getFileName() + " " + text));
    }
    return differences;
  }

  private static Optional<String> difference(List<String> actual, List<String> expected) {
    for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
      if (!actual.get(i).equals(expected.get(i))) {
        return Optional.of(
            "has \"%s\" instead of \"%s\" in line %s."
                .formatted(actual.get(i), expected.get(i), i + 1));
      }
    }
    return actual.size() == expected.size()
        ? Optional.empty()
        : Optional.of("has %s lines instead of %s.".formatted(actual.size(), expected.size()));
  }

  /** Leaves out a last line that the sink is still writing. */
  private static List<String> completeLines(Path file) {
    try {
      String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
      List<String> parts = List.of(text.split("\n", -1));
      return parts.subList(0, parts.size() - 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
