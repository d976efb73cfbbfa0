package io.picsou.common;

import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP status with which a proxy has answered in place of the server, as RFC 9110 defines it.
 *
 * <p>Callers repeat a request after a temporary status, and requests to Connect wait for {@code
 * Retry-After}. After a permanent status, they try their other endpoints before they fail. If all
 * endpoints of etcd answer 413, writers make their transactions smaller, and fail only if a single
 * key does not fit.
 */
public record ProxyResponse(int status) {
  private static final String TEXT = "a proxy has answered with HTTP status ";

  /** gRPC reports a response that is not gRPC only in the description of its status. */
  private static final Pattern DESCRIPTION =
      Pattern.compile("(?:^HTTP status code |" + TEXT + ")(\\d{3})\\b");

  /** Request Timeout, Misdirected Request, Too Early and Too Many Requests. */
  private static final Set<Integer> TEMPORARY_CLIENT_ERRORS = Set.of(408, 421, 425, 429);

  /** Not Implemented, HTTP Version Not Supported and Network Authentication Required. */
  private static final Set<Integer> PERMANENT_SERVER_ERRORS = Set.of(501, 505, 511);

  /** Returns the response that has failed a gRPC call, or that the status already describes. */
  public static Optional<ProxyResponse> of(Status failure) {
    return Optional.ofNullable(failure.getDescription())
        .map(DESCRIPTION::matcher)
        .filter(Matcher::find)
        .map(found -> new ProxyResponse(Integer.parseInt(found.group(1))));
  }

  /** Returns whether the same request would get the same response again. */
  public boolean isPermanent() {
    return switch (status / 100) {
      case 3 -> true;
      case 4 -> !TEMPORARY_CLIENT_ERRORS.contains(status);
      default -> PERMANENT_SERVER_ERRORS.contains(status);
    };
  }

  /** Returns whether a smaller request may pass. */
  public boolean isTooLarge() {
    return status == 413;
  }

  /** Returns what an operator can do about it. */
  public String remedy() {
    return switch (status) {
      case 401, 403, 407, 511 -> "let the proxy admit this client";
      case 413 ->
          "raise the proxy's limit on the size of requests, such as client_max_body_size of nginx";
      case 429 -> "raise the proxy's rate limit";
      case 502, 503, 504 -> "check that the proxy reaches its servers";
      default -> "check the routes and the log of the proxy";
    };
  }

  @Override
  public String toString() {
    return TEXT + status;
  }
}
