package io.picsou.it.connectors;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.ConnectRest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Loads the connectors of both sides of a link from JSON files, one for each connector. */
final class ExampleConnectors {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path directory;
  private final Map<String, String> addresses;

  private ExampleConnectors(Path directory, Map<String, String> addresses) {
    this.directory = directory;
    this.addresses = Map.copyOf(addresses);
  }

  /**
   * The connectors of {@code examples/connect}, which docker-compose.yml also uses.
   *
   * @param addresses maps addresses in the examples to the addresses that this test uses
   */
  static ExampleConnectors wholeSides(Map<String, String> addresses) {
    Map<String, String> replacements = new HashMap<>(addresses);
    replacements.put("${env:PICSOU_SECRET}", newSecret());
    return new ExampleConnectors(TestFiles.examples().resolve("connect"), replacements);
  }

  private static String newSecret() {
    try {
      X509Bundle own =
          new CertificateBuilder()
              .subject("CN=picsou")
              .setIsCertificateAuthority(true)
              .buildSelfSigned();
      return (own.getPrivateKeyPEM() + own.getCertificatePEM()).replaceAll("\\R", "");
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** The older layout with one connector per replica, which every release must still accept. */
  static ExampleConnectors connectorPerReplica() {
    return new ExampleConnectors(TestFiles.resource("connector-per-replica"), Map.of());
  }

  /** Registers all connectors of side a or b with a worker, and waits until they run. */
  void register(String side, ConnectRest worker) {
    Map<String, Map<String, String>> connectors = of(side);
    connectors.forEach(worker::put);
    connectors.keySet().forEach(worker::awaitRunning);
  }

  /** Returns the settings of a side's connectors, by connector name. */
  Map<String, Map<String, String>> of(String side) {
    Map<String, Map<String, String>> connectors = new TreeMap<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory.resolve(side), "*.json")) {
      for (Path file : files) {
        String name = file.getFileName().toString().replace(".json", "");
        Map<String, String> settings =
            JSON.readValue(replaced(Files.readString(file)), new TypeReference<>() {});
        connectors.put(name, settings);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return connectors;
  }

  private String replaced(String text) {
    String result = text;
    for (Map.Entry<String, String> address : addresses.entrySet()) {
      result = result.replace(address.getKey(), address.getValue());
    }
    return result;
  }
}
