package io.picsou.standby.pair.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import io.picsou.common.Timer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * The REST client for the workers of one Connect cluster, any of which serves any request. Every
 * request has a deadline. Thread-safe.
 *
 * <p>It moves on to the next address after a connection error or a 5xx status, and if a worker is
 * starting.
 */
public final class ConnectClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(300);
  private static final int MAX_REDIRECTS = 5;

  /** A load balancer may pass a request to a starting worker many times in a row. */
  private static final int MAX_REPEATS = 16;

  /**
   * Every gateway must route this, and a worker answers it without Kafka and without its leader.
   */
  public static final Request PING = Request.get("/connectors");

  /**
   * A worker that is starting omits connectors from its list until it has read its config topic. A
   * request for a single connector is answered only after that, even if no connector has the name.
   */
  public static final Request STARTUP_CHECK = Request.get(connectorPath("picsou-startup-check"));

  /** 303 is excluded: it asks for a GET, whose success would be mistaken for that of the change. */
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 307, 308);

  private final List<WorkerAddress> workers;
  private final String login;
  private final Duration timeout;
  private final HttpClient http;

  /** The addresses that have sent any response, which proves that their scheme and TLS fit. */
  private final Set<WorkerAddress> responsive = ConcurrentHashMap.newKeySet();

  /** The worker that responded last, which is asked first. */
  private volatile int preferred;

  /**
   * Prepares the client. It connects with the first request.
   *
   * @param timeout of one request to one worker
   */
  public ConnectClient(List<WorkerAddress> workers, RestSecurity security, Duration timeout) {
    this.workers = List.copyOf(workers);
    this.login = security.login();
    this.timeout = timeout;
    // Some gateways reject the upgrade to HTTP/2 on a plaintext connection.
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    SSLContext tls = security.tls();
    this.http = (tls == null ? client : client.sslContext(tls)).build();
  }

  /** The path of a connector. */
  public static String connectorPath(String name) {
    return "/connectors/" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  /**
   * Sends an idempotent request until its response is final or the time is up. Workers that cannot
   * be reached are not waited for, but a worker that is starting is, and so is a proxy that answers
   * with a temporary status, such as 429 or 503, or that closes a connection.
   *
   * @param temporary whether the same request may get a better response later
   * @param waiting takes the reason for each repetition
   */
  public RestResponse retry(
      Request request, Duration limit, Predicate<RestResponse> temporary, Consumer<String> waiting)
      throws UnreachableException, InterruptedException {
    Timer deadline = Timer.start(limit);

    while (true) {
      String reason;
      Duration pause = RETRY_BACKOFF;
      try {
        RestResponse response = send(request);
        if (!temporary.test(response) || deadline.isExpired()) {
          return response;
        }
        reason = response.error();
      } catch (UnreachableException e) {
        if (!e.isTemporary() || deadline.elapsed().plus(e.retryAfter()).compareTo(limit) > 0) {
          throw e;
        }
        reason = e.getMessage();
        pause = Comparators.max(pause, e.retryAfter());
      }
      waiting.accept(reason);
      Thread.sleep(pause.toMillis());
    }
  }

  /**
   * Tries each worker in turn, until one that serves the REST API responds with a status other than
   * 5xx.
   *
   * @return a 5xx response only if it is Connect's own, and no worker had a better one. A 404 is
   *     either Connect's own, or that of a gateway which routes other requests
   */
  public RestResponse send(Request request) throws UnreachableException, InterruptedException {
    List<String> reasons = new ArrayList<>();
    RestResponse failure = null;
    // Each address that may answer later adds the time for which it asks the client to wait.
    List<Duration> pauses = new ArrayList<>();
    int first = preferred;
    for (int i = 0; i < workers.size(); i++) {
      int index = (first + i) % workers.size();
      WorkerAddress worker = workers.get(index);
      try {
        RestResponse response = ask(worker, request);
        if (!response.isServerError()) {
          preferred = index;
          return response;
        }
        if (response.isConnectError()) {
          failure = response;
        }
        reasons.add(reason(worker, response.error()));
      } catch (UnreachableException e) {
        if (e.isTemporary()) {
          pauses.add(e.retryAfter());
        }
        reasons.add(reason(worker, e.getMessage()));
      } catch (IOException e) {
        if ((e instanceof HttpTimeoutException && !(e instanceof HttpConnectTimeoutException))
            || (e instanceof ClosedException && responsive.contains(worker))) {
          pauses.add(Duration.ZERO);
        }
        reasons.add(reason(worker, describe(e)));
      }
    }
    if (failure == null) {
      throw new UnreachableException(
          String.join("; ", reasons),
          !pauses.isEmpty(),
          pauses.stream().min(Duration::compareTo).orElse(Duration.ZERO));
    }
    return failure;
  }

  /**
   * A worker that is starting responds to everything with 404, as a gateway may to a request that
   * it blocks. Only the response to {@link #PING} tells them apart.
   *
   * @throws UnreachableException if the address does not serve the REST API at all
   */
  private RestResponse ask(WorkerAddress worker, Request request)
      throws IOException, InterruptedException {
    RestResponse response = follow(worker, request);
    if (response.isUnrouted()) {
      RestResponse ping = follow(worker, PING);
      if (ping.isUnrouted()) {
        throw new UnreachableException(
            ping.isJettyError()
                ? "it is starting or stopping. If that lasts, check the path in the address"
                : ping.error(),
            ping.isJettyError());
      }
    }
    // The worker may have finished its startup just before the ping.
    for (int i = 0; i < MAX_REPEATS && response.isUnrouted(); i++) {
      response = follow(worker, request);
    }
    return response;
  }

  /** Returns the TLS session of a request to a worker. It sends nothing to one without https. */
  public Optional<SSLSession> tlsSession(WorkerAddress worker)
      throws IOException, InterruptedException {
    return worker.base().getScheme().equals("https")
        ? exchange(
                URI.create(worker.base() + "/"),
                Request.get("/"),
                worker.login() == null ? login : worker.login())
            .sslSession()
        : Optional.empty();
  }

  private static String reason(WorkerAddress worker, String reason) {
    return worker.base().getAuthority() + ": " + reason;
  }

  /** Java's own redirects turn a POST into a GET, and send the password to any host. */
  private RestResponse follow(WorkerAddress worker, Request request)
      throws IOException, InterruptedException {
    URI uri = URI.create(worker.base() + request.path());
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      String credentials = worker.login() == null ? login : worker.login();
      boolean trusted = isTrusted(uri);
      HttpResponse<String> response = exchangeOrRepeat(uri, request, trusted ? credentials : null);
      responsive.add(worker);
      Optional<String> location = response.headers().firstValue("Location");
      if (location.isEmpty() || !REDIRECTS.contains(response.statusCode())) {
        RestResponse result = new RestResponse(response.statusCode(), response.body());
        if (result.isTemporaryProxyError()) {
          throw new UnreachableException(result.error(), true, retryAfter(response));
        }
        return result;
      }
      uri = target(uri, location.get(), credentials != null || request.body() != null);
    }
    throw new IOException("too many redirects, the last one to " + withoutQuery(uri));
  }

  /** Reads the header in its usual form, a number of seconds. */
  private static Duration retryAfter(HttpResponse<?> response) {
    return response
        .headers()
        .firstValue("Retry-After")
        .filter(seconds -> seconds.matches("\\d{1,9}"))
        .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
        .orElse(Duration.ZERO);
  }

  /**
   * Where a redirect leads.
   *
   * @param secret whether the request has a password, or settings that may contain one
   */
  private URI target(URI from, String location, boolean secret) throws IOException {
    URI to;
    try {
      to = from.resolve(location);
    } catch (IllegalArgumentException e) {
      throw new IOException("a redirect to a malformed address", e);
    }
    boolean valid = to.getHost() != null && to.getScheme().matches("https?");
    boolean downgrade = from.getScheme().equals("https") && !"https".equals(to.getScheme());
    if (!valid || downgrade || (secret && !isTrusted(to))) {
      throw new IOException(
          "redirected to %s. If you trust that address, use it as the worker's address"
              .formatted(withoutQuery(to)));
    }
    return to;
  }

  /** Whether the user has named the host. */
  private boolean isTrusted(URI uri) {
    return workers.stream().anyMatch(each -> each.base().getHost().equalsIgnoreCase(uri.getHost()));
  }

  private static String withoutQuery(URI uri) {
    return WorkerAddress.redact(uri.toString().replaceFirst("[?#].*", ""));
  }

  /** HTTP lets a proxy close a connection at any time. Java repeats only a GET by itself. */
  private HttpResponse<String> exchangeOrRepeat(URI uri, Request request, String credentials)
      throws IOException, InterruptedException {
    try {
      return exchange(uri, request, credentials);
    } catch (ClosedException e) {
      return exchange(uri, request, credentials);
    }
  }

  private HttpResponse<String> exchange(URI uri, Request request, String credentials)
      throws IOException, InterruptedException {
    HttpRequest.Builder built =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json")
            .method(
                request.method(),
                request.body() == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofString(request.body().toString()));
    if (credentials != null) {
      String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
      built.header("Authorization", "Basic " + encoded);
    }
    // A request's own timeout ends with the headers of the response.
    Future<HttpResponse<String>> response =
        http.sendAsync(built.build(), BodyHandlers.ofString(UTF_8));
    try {
      return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw isClosed(cause) ? new ClosedException(cause) : cause;
      }
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new HttpTimeoutException("no response within " + timeout.toSeconds() + " s");
    } finally {
      response.cancel(true);
    }
  }

  /** Java has a type for each failure of an exchange, except for a connection that has ended. */
  private static boolean isClosed(IOException failure) {
    return Throwables.getCausalChain(failure).stream()
        .noneMatch(each ->
            each instanceof ConnectException
                || each instanceof HttpTimeoutException
                || each instanceof SSLException
                || each instanceof ProtocolException);
  }

  /** The connection has ended before the response was complete. */
  private static final class ClosedException extends IOException {
    private static final long serialVersionUID = 1;

    ClosedException(IOException cause) {
      super(
          "the worker or a proxy has closed the connection: "
              + Objects.toString(cause.getMessage(), cause.toString()),
          cause);
    }
  }

  private static String describe(IOException failure) {
    if (failure instanceof ConnectException) {
      Throwable root = failure;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      return root instanceof UnresolvedAddressException ? "unknown host" : "connection refused";
    }
    String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    if (text.contains("PKIX")) {
      return "its certificate is not trusted. Name its authority with --cacert";
    }
    return text.matches("(?s).*(certificate_required|bad_certificate|received no bytes).*")
        ? text + ". Check http or https, and whether it needs a client certificate (--cert, --key)"
        : text;
  }

  /**
   * A request to any worker.
   *
   * @param body null for none
   */
  public record Request(String method, String path, JsonNode body) {
    /** A GET request. */
    public static Request get(String path) {
      return new Request("GET", path, null);
    }

    @Override
    public String toString() {
      return method + " " + path;
    }
  }
}
