package io.picsou.standby.pair.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.runner.InvalidConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of one side's connectors. It touches only files that have the name of a connector that
 * it is given.
 *
 * @param directory the directory of that side
 * @param cluster the name of its {@code KafkaConnect} resource
 */
public record Manifests(Path directory, ManifestFormat format, String cluster) {
  private static final Pattern STRIMZI_SERVICE =
      Pattern.compile("([^.]+)-connect-(api|\\d+)(\\..*)?");
  private static final Pattern KUBERNETES_NAME =
      Pattern.compile("[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?");

  /**
   * Parses a side's settings {@code command.manifests.*}. A relative path starts at the pair file.
   */
  public static Manifests of(Pair pair, PairSide side) {
    String directory = side.settings().getOrDefault(PairSide.MANIFEST_DIRECTORY, "").strip();
    if (directory.isEmpty()) {
      throw invalid(pair, "%s is missing for side %s".formatted(PairSide.MANIFEST_DIRECTORY, side));
    }
    ManifestFormat format =
        switch (side.settings().getOrDefault(PairSide.MANIFEST_FORMAT, "json").strip()) {
          case "json" -> ManifestFormat.JSON;
          case "strimzi" -> ManifestFormat.STRIMZI;
          default -> throw invalid(pair, PairSide.MANIFEST_FORMAT + " must be json or strimzi");
        };
    Matcher service =
        STRIMZI_SERVICE.matcher(String.valueOf(side.addresses().get(0).base().getHost()));
    String cluster =
        side.settings()
            .getOrDefault(
                PairSide.MANIFEST_CLUSTER, service.matches() ? service.group(1) : side.name())
            .strip();
    for (String name : List.of(side.name(), pair.other(side).name(), cluster)) {
      if (format == ManifestFormat.STRIMZI && !KUBERNETES_NAME.matcher(name).matches()) {
        throw invalid(
            pair,
            "Kubernetes refuses the name '%s'. Use up to 63 lowercase letters, digits and hyphens for the sides and for %s"
                .formatted(name, PairSide.MANIFEST_CLUSTER));
      }
    }
    try {
      return new Manifests(
          Path.of(pair.file()).resolveSibling(directory).resolve(side.name()), format, cluster);
    } catch (InvalidPathException e) {
      throw invalid(pair, PairSide.MANIFEST_DIRECTORY + ": " + e.getReason());
    }
  }

  private static InvalidConfigurationException invalid(Pair pair, String problem) {
    return new InvalidConfigurationException(List.of(pair.file() + ": " + problem));
  }

  public Path file(String connector) {
    return directory.resolve(connector + format.extension);
  }

  /**
   * Returns the settings in a connector's existing files, of any format. They are empty for a
   * malformed file.
   */
  public Map<Path, Map<String, String>> read(String connector) throws IOException {
    Map<Path, Map<String, String>> found = new TreeMap<>();
    for (ManifestFormat each : ManifestFormat.values()) {
      Path file = directory.resolve(connector + each.extension);
      if (Files.exists(file)) {
        found.put(file, each.read(Files.readAllBytes(file)));
      }
    }
    return found;
  }

  /** Returns whether the directory accepts files, or can be created. It changes nothing. */
  public boolean isWritable() {
    Path existing = directory.toAbsolutePath();
    while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = existing.getParent();
    }
    return Files.isDirectory(existing) && Files.isWritable(existing);
  }

  /**
   * Replaces a connector's file atomically. Returns false if it had this text already.
   *
   * @param isPrivate whether only its owner may read it
   */
  public boolean write(String connector, Map<String, String> settings, boolean isPrivate)
      throws IOException {
    Path file = file(connector);
    byte[] text = format.write(connector, cluster, settings).getBytes(UTF_8);
    if (Files.exists(file) && Arrays.equals(Files.readAllBytes(file), text)) {
      return false;
    }
    Files.createDirectories(directory);
    Path temporary =
        isPrivate
            ? Files.createTempFile(directory, ".picsou", ".tmp")
            : Files.createFile(directory.resolve(".picsou" + UUID.randomUUID() + ".tmp"));
    try {
      // Otherwise a power loss could leave an empty file, which a deployment would take for a
      // deletion.
      Files.write(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      return true;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
