package io.picsou.runner;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * Finds a connector's class by its full name or, as a Connect worker does, by its simple name with
 * or without "Connector" at the end. Immutable and thread-safe.
 */
public final class ConnectorClasses {
  private static final String SUFFIX = "Connector";

  private final List<Class<? extends Connector>> installed;

  ConnectorClasses(List<Class<? extends Connector>> installed) {
    this.installed = List.copyOf(installed);
  }

  /** Returns the connectors that the class path declares as services. */
  static ConnectorClasses installed() {
    List<Class<? extends Connector>> found = new ArrayList<>();
    ServiceLoader.load(SourceConnector.class).stream().forEach(each -> found.add(each.type()));
    ServiceLoader.load(SinkConnector.class).stream().forEach(each -> found.add(each.type()));
    return new ConnectorClasses(found);
  }

  /**
   * Returns those of a connector's settings that it defines as passwords. There are none if its
   * class cannot be used, which {@link Pipeline#start} reports.
   */
  public static List<String> passwordSettings(Map<String, String> settings) {
    try {
      Class<?> type = installed().find(settings.getOrDefault(ConnectorFile.CONNECTOR_CLASS, ""));
      if (!(type.getDeclaredConstructor().newInstance() instanceof Connector connector)) {
        return List.of();
      }
      return connector.config().configKeys().values().stream()
          .filter(key -> key.type == ConfigDef.Type.PASSWORD && settings.containsKey(key.name))
          .map(key -> key.name)
          .toList();
    } catch (ReflectiveOperationException | LinkageError e) {
      return List.of();
    }
  }

  /**
   * Returns the class with a full or simple name.
   *
   * @throws ClassNotFoundException if no class or more than one matches; the message lists the
   *     candidates
   */
  Class<?> find(String name) throws ClassNotFoundException {
    List<Class<? extends Connector>> named =
        installed.stream().filter(type -> isShortFor(name, type)).toList();
    if (named.size() == 1) {
      return named.get(0);
    }
    if (named.size() > 1) {
      throw new ClassNotFoundException(
          name + " may be any of these; give the whole name: " + names(named));
    }
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new ClassNotFoundException(
          "there is no class " + name + "; these connectors are installed: " + names(installed), e);
    }
  }

  private static boolean isShortFor(String name, Class<?> type) {
    return type.getSimpleName().equals(name) || type.getSimpleName().equals(name + SUFFIX);
  }

  private static String names(List<Class<? extends Connector>> types) {
    return types.stream().map(Class::getName).sorted().collect(Collectors.joining(", "));
  }
}
