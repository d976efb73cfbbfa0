package io.picsou.rsm;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the programs that the install scripts provide. */
public final class InstalledProgram {
  private InstalledProgram() {}

  /**
   * Returns the path of a program, from PATH or from where this checkout's install script puts it.
   *
   * @param product the product in the script's name, such as etcd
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
