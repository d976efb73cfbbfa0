package io.picsou.connect.source.algorand;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.picsou.common.tls.PemFile;
import io.picsou.common.tls.ReloadingValue;
import io.picsou.core.entry.EntryCodec;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.ConfigException;

/**
 * An HTTP client for algod, the REST API of one Algorand node. Each request has a deadline.
 * Thread-safe.
 */
final class AlgodClient {
  /** The largest response that is accepted. It must fit into an entry. */
  private static final int MAX_BODY = EntryCodec.MAX_ENTRY_BYTES - 1024;

  private static final int ERROR_CHARACTERS = 300;
  private static final JsonFactory JSON = new JsonFactory();

  private final Supplier<HttpClient> http;
  private final URI endpoint;
  private final String token;
  private final Duration timeout;
  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /**
   * A response of the node.
   *
   * @param status the HTTP status code
   */
  // Instances are never compared with equals.
  @SuppressWarnings("ArrayRecordComponent")
  record Response(int status, byte[] body) {
    boolean isOk() {
      return status == 200;
    }

    String text() {
      return new String(body, StandardCharsets.UTF_8);
    }

    /** Returns a scalar field of the top-level JSON object as text, or null if there is none. */
    String field(String name) {
      try (JsonParser json = JSON.createParser(body)) {
        if (json.nextToken() != JsonToken.START_OBJECT) {
          return null;
        }
        for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
          if (json.nextToken().isScalarValue() && field.equals(name)) {
            return json.getValueAsString();
          }
          json.skipChildren();
        }
        return null;
      } catch (IOException notJson) {
        return null;
      }
    }

    @Override
    public String toString() {
      String text = text().strip();
      String shown = text.length() > ERROR_CHARACTERS ? text.substring(0, ERROR_CHARACTERS) : text;
      return "HTTP " + status + (shown.isEmpty() ? "" : ": " + shown);
    }
  }

  AlgodClient(AlgorandConfig config) {
    this.endpoint = config.endpoint();
    this.token = config.token();
    this.timeout = config.requestTimeout();
    PemFile authorities = config.authorities();
    if (authorities == null) {
      HttpClient only = client(timeout).build();
      this.http = () -> only;
    } else {
      this.http =
          new ReloadingValue<>(
              List.of(authorities),
              () -> client(timeout).sslContext(trusting(authorities)).build());
    }
  }

  private static HttpClient.Builder client(Duration timeout) {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .proxy(HttpClient.Builder.NO_PROXY)
        .connectTimeout(timeout);
  }

  private static SSLContext trusting(PemFile authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate authority : authorities.certificates()) {
        store.setCertificateEntry("authority-" + store.size(), authority);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException(
          AlgorandConfig.SSL_CA, authorities.path(), "cannot be used: " + e.getMessage());
    }
  }

  /** Sends a request that the node answers at once. */
  CompletableFuture<Response> get(String path) {
    return get(path, Duration.ZERO);
  }

  /**
   * Sends a long-poll request.
   *
   * @param wait the maximum time that the node waits before it responds
   */
  // The caller sees failures in the returned future, and futures are compared by identity.
  @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
  CompletableFuture<Response> get(String path, Duration wait) {
    HttpRequest.Builder request = HttpRequest.newBuilder(endpoint.resolve(path)).GET();
    if (!token.isEmpty()) {
      request.header("X-Algo-API-Token", token);
    }
    CompletableFuture<HttpResponse<byte[]>> sent =
        http.get().sendAsync(request.build(), head -> new LimitedBody(MAX_BODY));
    CompletableFuture<Response> answer =
        sent.thenApply(response -> new Response(response.statusCode(), response.body()))
            .orTimeout(timeout.plus(wait).toNanos(), TimeUnit.NANOSECONDS);
    open.add(answer);
    answer.whenComplete((given, failure) -> {
      open.remove(answer);
      // Aborts the HTTP exchange after a timeout or cancellation.
      sent.cancel(true);
    });
    if (closed) {
      answer.cancel(true);
    }
    return answer;
  }

  /** Cancels all current and later requests. */
  void close() {
    closed = true;
    open.forEach(each -> each.cancel(true));
  }

  @Override
  public String toString() {
    return endpoint.toString();
  }
}
