package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The files of the project's examples directory that the build copies into this library. */
final class Examples {
  private Examples() {}

  /**
   * Returns the text of a file, given its path below the examples directory. The file must be among
   * the resources that this module's POM includes.
   */
  static String read(String path) {
    try (InputStream in = Examples.class.getResourceAsStream(path)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
