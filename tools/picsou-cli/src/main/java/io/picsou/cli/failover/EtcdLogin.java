package io.picsou.cli.failover;

import static io.picsou.rsm.etcd.EtcdConfig.APPLIED_PREFIX;
import static io.picsou.rsm.etcd.EtcdConfig.ENDPOINTS;
import static io.picsou.rsm.etcd.EtcdConfig.PASSWORD;
import static io.picsou.rsm.etcd.EtcdConfig.SSL_CA;
import static io.picsou.rsm.etcd.EtcdConfig.SSL_CERTIFICATE;
import static io.picsou.rsm.etcd.EtcdConfig.SSL_KEY;
import static io.picsou.rsm.etcd.EtcdConfig.USER;

import io.picsou.cli.process.Terminal;
import io.picsou.rsm.etcd.mirror.MirrorEnd;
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

/** How to log in to one etcd cluster, with the flags of {@code etcdctl make-mirror}. */
public abstract class EtcdLogin {
  private final Map<String, String> given = new HashMap<>();
  private final String dashes;
  private final String passwordVariable;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  private EtcdLogin(String dashes, String passwordVariable) {
    this.dashes = dashes;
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
    void authorities(String file) {
      set(SSL_CA, file);
    }

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate for it.")
    void certificate(String file) {
      set(SSL_CERTIFICATE, file);
    }

    @Option(names = "--key", paramLabel = "FILE", description = "Key of that certificate.")
    void key(String file) {
      set(SSL_KEY, file);
    }

    @Option(
        names = "--user",
        paramLabel = "NAME[:PASSWORD]",
        description = "etcd user of the source, or of the only cluster.")
    void user(String user) {
      set(USER, user);
    }

    @Option(
        names = "--password",
        paramLabel = "PASSWORD",
        description = "Password of that user. Default: $$PICSOU_PASSWORD, or a prompt.")
    void password(String password) {
      set(PASSWORD, password);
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
    void authorities(String file) {
      set(SSL_CA, file);
    }

    @Option(
        names = "--dest-cert",
        paramLabel = "FILE",
        description = "Client certificate for the target.")
    void certificate(String file) {
      set(SSL_CERTIFICATE, file);
    }

    @Option(names = "--dest-key", paramLabel = "FILE", description = "Key of that certificate.")
    void key(String file) {
      set(SSL_KEY, file);
    }

    @Option(
        names = "--dest-user",
        paramLabel = "NAME[:PASSWORD]",
        description =
            "etcd user of the target. It must be allowed to read and write the replicated keys and"
                + " those under picsou/mirror/.")
    void user(String user) {
      set(USER, user);
    }

    @Option(
        names = "--dest-password",
        paramLabel = "PASSWORD",
        description = "Password of that user. Default: $$PICSOU_DEST_PASSWORD, or a prompt.")
    void password(String password) {
      set(PASSWORD, password);
    }
  }

  void set(String setting, String value) {
    given.put(setting, value);
  }

  /** Whether any of the flags was given. */
  boolean isGiven() {
    return given.values().stream().anyMatch(Objects::nonNull);
  }

  /**
   * The connection settings. Prompts for a missing password, so call it only once.
   *
   * @param label what the command's usage calls the addresses
   */
  public MirrorEnd connect(String label, String addresses) {
    Map<String, String> settings = new HashMap<>(given);
    settings.values().removeIf(Objects::isNull);
    boolean tls = Stream.of(SSL_CA, SSL_CERTIFICATE, SSL_KEY).anyMatch(settings::containsKey);
    settings.put(ENDPOINTS, tls ? withTls(addresses) : addresses);
    if (settings.containsKey(USER)) {
      addPassword(settings);
    } else {
      settings.remove(PASSWORD);
    }
    return new MirrorEnd(settings, names(label));
  }

  /** What the user calls the settings, for errors. */
  private Map<String, String> names(String label) {
    return Map.of(
        ENDPOINTS,
        label,
        USER,
        dashes + "user",
        PASSWORD,
        dashes + "password",
        SSL_CA,
        dashes + "cacert",
        SSL_CERTIFICATE,
        dashes + "cert",
        SSL_KEY,
        dashes + "key",
        APPLIED_PREFIX,
        "picsou/mirror/",
        "etcd.ssl.*",
        "%scacert, %1$scert and %1$skey".formatted(dashes));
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
    String flag = dashes + "password";
    Console console = Terminal.console();
    char[] password = console == null ? null : console.readPassword("%s for user %s: ", flag, user);
    if (password == null) {
      throw new ParameterException(spec.commandLine(), flag + " is missing for user " + user);
    }
    return new String(password);
  }
}
