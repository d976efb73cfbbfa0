package io.picsou.lab.bench.replica;

import io.picsou.core.protocol.Side;
import io.picsou.transport.endpoint.LinkConfig;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Parses a link's settings as a connector does, so that benchmarks use the same defaults as users.
 */
public final class LinkSettings {
  private LinkSettings() {}

  /**
   * Parses the settings for one side of the link.
   *
   * @throws org.apache.kafka.common.config.ConfigException with the name of an invalid setting
   */
  public static LinkConfig read(Map<String, String> settings, Side side) {
    ConfigDef definition = LinkConfig.define(new ConfigDef());
    settings.keySet().stream()
        .filter(key -> !definition.names().contains(key))
        .findFirst()
        .ifPresent(key -> {
          throw new IllegalArgumentException("a link has no setting " + key);
        });
    return new LinkConfig(new AbstractConfig(definition, settings, false), side);
  }
}
