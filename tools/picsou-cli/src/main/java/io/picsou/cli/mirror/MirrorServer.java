package io.picsou.cli.mirror;

import io.picsou.cli.mirror.ProbeServer.Response;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.mirror.MirrorProgress;
import io.picsou.standby.mirror.MirrorProgress.Phase;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves a mirror's state at the paths that etcd uses: /livez, /readyz and /metrics. */
public final class MirrorServer implements AutoCloseable {
  private static final Pattern ADDRESS =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:]+]):([0-9]{1,5})");
  private static final int LAST_PORT = 65_535;
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;
  private static final String TEXT = "text/plain; charset=utf-8";

  private final String host;
  private final ProbeServer server;

  private MirrorServer(InetSocketAddress address, Supplier<MirrorProgress> progress)
      throws IOException {
    host = address.getHostString();
    server =
        new ProbeServer(
            address,
            Map.of(
                "/livez", () -> new Response(OK, TEXT, "ok\n"),
                "/readyz", () -> readiness(progress.get()),
                "/metrics", () -> metrics(progress.get())));
  }

  /**
   * Starts the server.
   *
   * @param listen the host and port that the user gave; null for no server
   * @return null if there is none
   * @throws InvalidConfigurationException if the address cannot be bound
   */
  public static MirrorServer start(String listen, Supplier<MirrorProgress> progress) {
    if (listen == null) {
      return null;
    }
    Matcher form = ADDRESS.matcher(listen);
    if (!form.matches() || Integer.parseInt(form.group(2)) > LAST_PORT) {
      throw invalid("--listen: '" + listen + "' is not an address such as 0.0.0.0:7180");
    }
    try {
      int port = Integer.parseInt(form.group(2));
      return new MirrorServer(new InetSocketAddress(form.group(1), port), progress);
    } catch (IOException e) {
      throw invalid("--listen: cannot listen on " + listen + ": " + e.getMessage());
    }
  }

  private static InvalidConfigurationException invalid(String problem) {
    return new InvalidConfigurationException(List.of(problem));
  }

  /** Returns the bound address, as host:port. */
  public String address() {
    return host + ":" + server.port();
  }

  private static Response readiness(MirrorProgress current) {
    String text = MirrorStatus.state(current) + MirrorStatus.outage(current) + "\n";
    return new Response(isReady(current) ? OK : UNAVAILABLE, TEXT, text);
  }

  private static Response metrics(MirrorProgress current) {
    return new Response(OK, MirrorMetrics.CONTENT_TYPE, MirrorMetrics.text(current));
  }

  /** A standby instance is ready if it reaches both clusters, so that it could take over. */
  static boolean isReady(MirrorProgress current) {
    return current.outage() == null
        && (current.phase() == Phase.FOLLOWING || current.phase() == Phase.WAITING);
  }

  @Override
  public void close() {
    server.close();
  }
}
