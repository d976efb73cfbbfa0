package io.picsou.it.pair;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/**
 * A gateway in front of a worker's REST API, with a base path and basic authentication. It allows
 * only the documented requests.
 */
final class RestGateway implements AutoCloseable {
  private static final String BASE = "/connect";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpServer server;
  private final String worker;
  private final Pattern allowed;
  private final List<String> refused = new CopyOnWriteArrayList<>();

  /**
   * Starts the gateway.
   *
   * @param worker the worker's URL
   */
  RestGateway(String worker, String user, String password) throws IOException {
    this(worker, user, password, DocumentedPermissions.requests());
  }

  /** Starts a gateway that allows other requests, each written as its method and its path. */
  RestGateway(String worker, String user, String password, Pattern allowed) throws IOException {
    this.allowed = allowed;
    this.worker = worker;
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server
        .createContext(BASE, this::forward)
        .setAuthenticator(
            new BasicAuthenticator("connect") {
              @Override
              public boolean checkCredentials(String givenUser, String givenPassword) {
                return givenUser.equals(user) && givenPassword.equals(password);
              }
            });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + BASE;
  }

  List<String> refused() {
    return refused;
  }

  private void forward(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().toString().substring(BASE.length());
    byte[] body = exchange.getRequestBody().readAllBytes();
    String line = exchange.getRequestMethod() + " " + path.replaceFirst("\\?.*", "");
    if (!allowed.matcher(line).matches()) {
      refused.add(line);
      exchange.sendResponseHeaders(403, -1);
      exchange.close();
      return;
    }
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(worker + path))
            .timeout(Duration.ofMinutes(2))
            .header("Content-Type", "application/json")
            .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body))
            .build();
    try (exchange) {
      HttpResponse<byte[]> response = client.send(request, BodyHandlers.ofByteArray());
      int length = response.body().length;
      exchange.sendResponseHeaders(response.statusCode(), length == 0 ? -1 : length);
      if (length > 0) {
        exchange.getResponseBody().write(response.body());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
