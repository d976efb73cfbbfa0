package io.picsou.rsm;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds programs that {@code make install} brings. */
public final class InstalledProgram {
  private InstalledProgram() {}

  /**
   * Where a program is: on PATH, or where the install script of this checkout puts it.
   *
   * @param product what the script is named after, such as etcd
   */
  public static Path find(String product, String name) {
    Stream<Path> onPath = Stream.of(System.getenv("PATH").split(":")).map(Path::of);
    Stream<Path> here =
        Stream.iterate(Path.of("").toAbsolutePath(), dir -> dir != null, Path::getParent)
            .map(dir -> dir.resolve(".picsou").resolve(product).resolve("usr/bin"));
    return Stream.concat(onPath, here)
        .map(dir -> dir.resolve(name))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no " + name + ": run scripts/install-" + product + ".sh"));
  }
}
