package io.picsou.cli.process;

import io.picsou.common.tls.PemFile;
import io.picsou.standby.pair.rest.RestSecurity;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options for authentication at the workers' REST API. */
public final class RestLogin {
  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Certificate authorities to trust, for workers at https://.")
  private Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Client certificate for the workers' REST API, in PEM format.")
  private Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Private key of that certificate.")
  private Path key;

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User of the workers' REST API.")
  private String user;

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description =
          "Password of that user. Default: $$PICSOU_WORKERS_PASSWORD, or else $$PICSOU_PASSWORD")
  private String password;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns the credentials from the options. */
  public RestSecurity security() {
    return new RestSecurity(
        user == null || user.contains(":") ? user : user + ":" + password(),
        file("--cacert", authorities),
        file("--cert", certificate),
        file("--key", key));
  }

  /** Reads the environment itself: picocli would interpolate dollar signs in a default value. */
  private String password() {
    return Stream.of(
            password, System.getenv("PICSOU_WORKERS_PASSWORD"), System.getenv("PICSOU_PASSWORD"))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow(() ->
            new ParameterException(spec.commandLine(), "--password is missing for user " + user));
  }

  private static PemFile file(String option, Path path) {
    return path == null ? null : new PemFile(option, path);
  }
}
