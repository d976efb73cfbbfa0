package io.picsou.standby.pair.control;

import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Manifests;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.Secrets;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a declared pair, for both sides and both directions. It prints each change. */
record PairFiles(Pair pair, Consumer<String> out) {
  private List<PairLink> directions() {
    return pair.sides().stream()
        .map(from -> PairLink.withNewId(pair, from, pair.other(from), false))
        .toList();
  }

  private Map<Path, Map<String, String>> read(PairLink direction, ConnectorRole role) {
    try {
      return Manifests.of(pair, direction.sideOf(role)).read(direction.name(role));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns the connectors of a direction that have a file, as if they were stopped. */
  Map<ConnectorRole, RegisteredConnector> declared(PairLink direction) {
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : ConnectorRole.values()) {
      read(direction, role)
          .values()
          .forEach(settings ->
              found.put(role, RegisteredConnector.stopped(direction.name(role), settings)));
    }
    return found;
  }

  /**
   * Fails unless the files can be changed, and all that have the names of the pair's connectors are
   * its own.
   *
   * @param ownLinks the IDs of links that are known to belong to the pair
   */
  void check(Set<String> ownLinks) {
    for (PairLink direction : directions()) {
      for (PairSide side : pair.sides()) {
        Manifests manifests = Manifests.of(pair, side);
        if (!manifests.isWritable()) {
          throw RsmException.fatal(
              "Cannot write to %s. Check %s."
                  .formatted(manifests.directory(), PairSide.MANIFEST_DIRECTORY));
        }
        Map<ConnectorRole, RegisteredConnector> found = declared(direction);
        found.keySet().retainAll(direction.rolesAt(side));
        found.keySet().forEach(role -> requireConnector(direction, role));
        if (new PairConnectors(direction, side, found).areForeign(ownLinks)) {
          throw RsmException.fatal(
              "The files from %s in %s are for other etcd clusters or receivers than %s names. Delete them if they are obsolete, or give this pair another %s."
                  .formatted(
                      direction, manifests.directory(), pair.file(), PairSide.MANIFEST_DIRECTORY));
        }
      }
    }
  }

  private void requireConnector(PairLink direction, ConnectorRole role) {
    read(direction, role)
        .forEach((file, settings) -> {
          if (!direction.type(role).className().equals(settings.get("connector.class"))) {
            throw RsmException.fatal(
                "%s is malformed, or describes another connector. Restore or delete that file, then repeat this command."
                    .formatted(file));
          }
        });
  }

  /** Leaves exactly the given connectors of one link. Call {@link #check} first. */
  void declare(PairLink link, Map<ConnectorRole, Map<String, String>> connectors) {
    Set<Path> obsolete = new TreeSet<>();
    for (PairLink direction : directions()) {
      Stream.of(ConnectorRole.values())
          .forEach(role -> obsolete.addAll(read(direction, role).keySet()));
    }
    try {
      for (Map.Entry<ConnectorRole, Map<String, String>> each : connectors.entrySet()) {
        obsolete.remove(write(link, each.getKey(), each.getValue()));
      }
      for (Path file : obsolete) {
        Files.deleteIfExists(file);
        out.accept("Deleted " + file);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private Path write(PairLink link, ConnectorRole role, Map<String, String> settings)
      throws IOException {
    Manifests manifests = Manifests.of(pair, link.sideOf(role));
    Path file = manifests.file(link.name(role));
    List<String> secrets =
        settings.keySet().stream()
            .filter(key -> Secrets.isExposed(key, settings.get(key)))
            .toList();
    if (manifests.write(link.name(role), settings, /* isPrivate= */ !secrets.isEmpty())) {
      out.accept("Wrote " + file);
      if (!secrets.isEmpty()) {
        out.accept(
            "warning: That file has the value of %s, so only you can read it. Before you commit it, use a reference such as ${file:PATH:KEY} in %s."
                .formatted(String.join(" and ", secrets), pair.file()));
      }
    }
    return file;
  }

  /** Names the directories of both sides. */
  String directories() {
    return pair.sides().stream()
        .map(side -> Manifests.of(pair, side).directory().toString())
        .collect(Collectors.joining(" and "));
  }

  private static RsmException failure(IOException cause) {
    return new RsmException(
        "Cannot update the files in %s (%s). Fix that, then repeat this command."
            .formatted(PairSide.MANIFEST_DIRECTORY, cause),
        false,
        cause);
  }
}
