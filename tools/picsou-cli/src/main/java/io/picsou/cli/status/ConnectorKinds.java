package io.picsou.cli.status;

import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/** Tells Picsou's connectors from others by their class, under every name that Connect takes. */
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
        .map(ConnectorKinds::last);
  }

  /**
   * The short name, such as EtcdSource.
   *
   * @param type the setting connector.class
   * @return null if it is none of Picsou's
   */
  static String of(String type) {
    String name = type.strip();
    return name.startsWith(PACKAGE) || (!name.contains(".") && ALL.contains(last(name)))
        ? last(name)
        : null;
  }

  private static String last(String name) {
    String last = name.substring(name.lastIndexOf('.') + 1);
    return last.endsWith(SUFFIX) ? last.substring(0, last.length() - SUFFIX.length()) : last;
  }
}
