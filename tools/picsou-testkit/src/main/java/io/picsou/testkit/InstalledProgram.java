package io.picsou.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a program on PATH, or where {@code scripts/install.sh PRODUCT} puts it in the checkout. */
public final class InstalledProgram {
  private InstalledProgram() {}

  /** Returns the path of a program, or throws an {@link IllegalStateException}. */
  public static Path find(String product, String name) {
    String missing = "no %s: run scripts/install.sh %s".formatted(name, product);
    return search(product, name).orElseThrow(() -> new IllegalStateException(missing));
  }

  /** Searches PATH alone. */
  public static Optional<Path> onPath(String name) {
    return search(name, name, System.getenv("PATH"));
  }

  /** Searches the checkouts that contain the working directory and this class. */
  static Optional<Path> search(String product, String name) {
    return search(product, name, System.getenv("PATH"), Jvm.locationOf(Jvm.class), Path.of(""));
  }

  static Optional<Path> search(String product, String name, String searchPath, Path... inCheckout) {
    Stream<Path> onPath =
        Stream.of(Objects.requireNonNullElse(searchPath, "").split(File.pathSeparator))
            .filter(directory -> !directory.isEmpty())
            .map(Path::of);
    Stream<Path> installed =
        Stream.of(inCheckout)
            .flatMap(
                each -> Stream.iterate(each.toAbsolutePath(), Objects::nonNull, Path::getParent))
            .map(directory -> directory.resolve(".picsou/" + product + "/usr/bin"));
    return Stream.concat(onPath, installed)
        .map(directory -> directory.resolve(name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }
}
