package io.picsou.cli.failover;

import static io.picsou.etcd.client.EtcdConfig.APPLIED_PREFIX;
import static io.picsou.etcd.client.EtcdConfig.ENDPOINTS;
import static io.picsou.etcd.client.EtcdConfig.PASSWORD;
import static io.picsou.etcd.client.EtcdConfig.SSL_CA;
import static io.picsou.etcd.client.EtcdConfig.SSL_CERTIFICATE;
import static io.picsou.etcd.client.EtcdConfig.SSL_KEY;
import static io.picsou.etcd.client.EtcdConfig.USER;

import io.picsou.cli.process.Terminal;
import io.picsou.standby.failover.ClusterAccess;
import java.io.Console;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options for logging in to one etcd cluster. They match those of {@code etcdctl make-mirror}.
 * Each subclass declares its own options, because picocli's annotations need literal names.
 */
public abstract class EtcdLogin {
  /** The values of the options. Each is null if it was not given. */
  record Flags(String authorities, String certificate, String key, String user, String password) {}

  private final String flagPrefix;
  private final String passwordVariable;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  private EtcdLogin(String flagPrefix, String passwordVariable) {
    this.flagPrefix = flagPrefix;
    this.passwordVariable = passwordVariable;
  }

  /** The flags for the source, or for the only cluster of a command. */
  public static final class Source extends EtcdLogin {
    Source() {
      super("--", "PICSOU_PASSWORD");
    }

    @Option(
        names = "--cacert",
        paramLabel = "FILE",
        description = "Certificate authorities to trust for the source, or for the only cluster.")
    private String authorities;

    @Option(
        names = "--cert",
        paramLabel = "FILE",
        description =
            "Client certificate for that cluster, in PEM format. For a key store, see"
                + " docs/failover.md.")
    private String certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "Key of that certificate.")
    private String key;

    @Option(
        names = "--user",
        paramLabel = "NAME[:PASSWORD]",
        description = "etcd user of the source, or of the only cluster.")
    private String user;

    @Option(
        names = "--password",
        paramLabel = "PASSWORD",
        description = "Password of that user. Default: $$PICSOU_PASSWORD, or a prompt.")
    private String password;

    @Override
    Flags flags() {
      return new Flags(authorities, certificate, key, user, password);
    }
  }

  /** The flags for the target. */
  public static final class Target extends EtcdLogin {
    Target() {
      super("--dest-", "PICSOU_DEST_PASSWORD");
    }

    @Option(
        names = "--dest-cacert",
        paramLabel = "FILE",
        description = "Certificate authorities to trust for the target.")
    private String authorities;

    @Option(
        names = "--dest-cert",
        paramLabel = "FILE",
        description = "Client certificate for the target.")
    private String certificate;

    @Option(names = "--dest-key", paramLabel = "FILE", description = "Key of that certificate.")
    private String key;

    @Option(
        names = "--dest-user",
        paramLabel = "NAME[:PASSWORD]",
        description =
            "etcd user of the target. It must be allowed to read and write the replicated keys and"
                + " those under picsou/mirror/.")
    private String user;

    @Option(
        names = "--dest-password",
        paramLabel = "PASSWORD",
        description = "Password of that user. Default: $$PICSOU_DEST_PASSWORD, or a prompt.")
    private String password;

    @Override
    Flags flags() {
      return new Flags(authorities, certificate, key, user, password);
    }
  }

  abstract Flags flags();

  /** Returns the options that were given, as etcd connection settings. */
  private Map<String, String> given() {
    Flags flags = flags();
    Map<String, String> settings = new HashMap<>();
    settings.put(SSL_CA, flags.authorities());
    settings.put(SSL_CERTIFICATE, flags.certificate());
    settings.put(SSL_KEY, flags.key());
    settings.put(USER, flags.user());
    settings.put(PASSWORD, flags.password());
    settings.values().removeIf(Objects::isNull);
    return settings;
  }

  /** Whether any of the flags was given. */
  boolean isGiven() {
    return !given().isEmpty();
  }

  /**
   * Returns the connection settings. It prompts for a missing password, so call it only once.
   *
   * @param label the name of the addresses in the command's usage text
   */
  public ClusterAccess connect(String label, String addresses) {
    Map<String, String> settings = given();
    boolean tls = Stream.of(SSL_CA, SSL_CERTIFICATE, SSL_KEY).anyMatch(settings::containsKey);
    settings.put(ENDPOINTS, tls ? withTls(addresses) : addresses);
    if (settings.containsKey(USER)) {
      addPassword(settings);
    } else {
      settings.remove(PASSWORD);
    }
    return new ClusterAccess(settings, names(label));
  }

  /** Maps settings to the options that set them, for error messages. */
  private Map<String, String> names(String label) {
    return Map.of(
        ENDPOINTS,
        label,
        USER,
        flagPrefix + "user",
        PASSWORD,
        flagPrefix + "password",
        SSL_CA,
        flagPrefix + "cacert",
        SSL_CERTIFICATE,
        flagPrefix + "cert",
        SSL_KEY,
        flagPrefix + "key",
        APPLIED_PREFIX,
        "picsou/mirror/",
        "etcd.ssl.*",
        "%scacert, %1$scert and %1$skey".formatted(flagPrefix));
  }

  /** As in etcdctl, an address without a scheme uses TLS if certificate files are given. */
  private static String withTls(String addresses) {
    return Stream.of(addresses.split(","))
        .map(String::strip)
        .map(each -> each.contains("://") ? each : "https://" + each)
        .collect(Collectors.joining(","));
  }

  private void addPassword(Map<String, String> settings) {
    String[] user = settings.get(USER).split(":", 2);
    if (user.length == 2) {
      settings.put(USER, user[0]);
      settings.put(PASSWORD, user[1]);
    } else if (!settings.containsKey(PASSWORD)) {
      // Not a default value of the option: picocli would expand dollar signs in it.
      String fromEnvironment = System.getenv(passwordVariable);
      settings.put(PASSWORD, fromEnvironment == null ? ask(user[0]) : fromEnvironment);
    }
  }

  private String ask(String user) {
    String flag = flagPrefix + "password";
    Console console = Terminal.console();
    char[] password = console == null ? null : console.readPassword("%s for user %s: ", flag, user);
    if (password == null) {
      throw new ParameterException(spec.commandLine(), flag + " is missing for user " + user);
    }
    return new String(password);
  }
}
