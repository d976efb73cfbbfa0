package io.picsou.lab.compare;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A system that copies the senders' log to a file at each receiver. */
interface Replicator {
  /** The arguments of the {@code picsou} command for each replica of one round. */
  record Commands(List<List<String>> senders, List<List<String>> receivers) {}

  String name();

  List<String> settings();

  /** Prepares a round, whose settings and offsets go into the directory. */
  Commands deploy(Path log, List<Path> copies, Path directory) throws IOException;

  /** Fails if a server that the comparison has started for this system has exited. */
  default void requireServersAlive() throws IOException {}

  /** Removes what {@link #deploy} has created elsewhere. The replicas have exited. */
  default void undeploy() throws IOException {}

  /**
   * Returns the bytes per line that have crossed between the sites.
   *
   * @param received the bytes per line that all receivers together have reported
   */
  double crossedBytes(double received);

  /** Writes a properties file, and returns its name as an argument. */
  static String write(Path file, Map<String, String> settings) throws IOException {
    Properties properties = new Properties();
    properties.putAll(settings);
    try (OutputStream out = Files.newOutputStream(file)) {
      properties.store(out, null);
    }
    return file.toString();
  }
}
