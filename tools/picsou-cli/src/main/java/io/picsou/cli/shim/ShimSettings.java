package io.picsou.cli.shim;

import io.picsou.cli.process.OauthUrls;
import io.picsou.cli.process.SettingWarnings;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.InvalidConfigurationException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that configure a shim, which is a producer or consumer of the Kafka baseline. */
final class ShimSettings {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The shim's settings, a properties file.")
  private Path file;

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      description = "Bootstrap brokers. This overrides bootstrap.servers in the file.")
  private String bootstrap;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Override a setting in the file. May be repeated.")
  private Map<String, String> overrides = Map.of();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /**
   * Merges and parses the settings. {@code --bootstrap} overrides {@code --set}, which overrides
   * the file.
   *
   * @throws InvalidConfigurationException if they are invalid; the message names the file
   */
  <S> S read(Function<Map<String, String>, S> parser) {
    ConnectorFile base =
        file == null ? new ConnectorFile("command line", Map.of()) : ConnectorFile.read(file);
    if (file != null) {
      SettingWarnings.print(file, spec.commandLine().getErr());
    }
    Map<String, String> settings = new TreeMap<>(base.settings());
    settings.putAll(overrides);
    if (bootstrap != null) {
      settings.put("bootstrap.servers", bootstrap);
    }
    OauthUrls.allow(settings);
    try {
      return parser.apply(settings);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(List.of(base.origin() + ": " + e.getMessage()));
    }
  }
}
