package io.picsou.cli.status;

import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/** Recognizes Picsou's connectors by their class, under any alias that Connect accepts. */
final class ConnectorKinds {
  private static final String PACKAGE = "io.picsou.";
  private static final String SUFFIX = "Connector";

  private static final Set<String> ALL =
      Stream.concat(installed(SourceConnector.class), installed(SinkConnector.class))
          .collect(Collectors.toUnmodifiableSet());

  private ConnectorKinds() {}

  private static <T extends Connector> Stream<String> installed(Class<T> type) {
    return ServiceLoader.load(type, ConnectorKinds.class.getClassLoader()).stream()
        .map(provider -> provider.type().getName())
        .filter(name -> name.startsWith(PACKAGE))
        .map(ConnectorKinds::shortName);
  }

  /**
   * Returns the short name, such as EtcdSource, or null for a connector that is not Picsou's.
   *
   * @param type the value of {@code connector.class}
   */
  static String of(String type) {
    String name = type.strip();
    return name.startsWith(PACKAGE) || (!name.contains(".") && ALL.contains(shortName(name)))
        ? shortName(name)
        : null;
  }

  private static String shortName(String name) {
    String last = name.substring(name.lastIndexOf('.') + 1);
    return last.endsWith(SUFFIX) ? last.substring(0, last.length() - SUFFIX.length()) : last;
  }
}
