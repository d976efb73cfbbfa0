package io.picsou.etcd.client.connection;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.picsou.common.ProxyResponse;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Classifies failed etcd requests, and builds their error messages. The codes and texts are those
 * of etcd's {@code rpctypes}. Where etcd releases use different codes for the same error, the text
 * decides. Stateless.
 */
public final class EtcdErrors {
  private static final String SERVER = "etcdserver: ";
  private static final String LOGIN_REFUSED = "login refused";

  private static final String LOG_IN =
      "set " + EtcdConfig.USER + " and " + EtcdConfig.PASSWORD + " to a user of that cluster";
  private static final String CHECK_TLS = "check https and etcd.ssl.*";
  private static final String RAISE_REQUEST_LIMIT = "raise --max-request-bytes of that cluster";

  private record Advice(String words, String text) {}

  /** Advice for operators. The first entry whose words occur in the error is used. */
  private static final List<Advice> ADVICE =
      List.of(
          new Advice(
              "space exceeded",
              "its space is used up: compact and defragment it (etcdctl compact, etcdctl defrag) or"
                  + " raise its --quota-backend-bytes, then clear the alarm (etcdctl alarm"
                  + " disarm)"),
          new Advice(
              "too many requests", "it is overloaded: look for slow disks, or for other writers"),
          new Advice(
              "for learner",
              "a learner takes no writes: name voting members in " + EtcdConfig.ENDPOINTS),
          new Advice(
              "corrupt cluster",
              "its members differ (etcdctl alarm list): replace the damaged member first"),
          new Advice("no leader", "check that more than half of its members run"),
          new Advice("request timed out", "check that more than half of its members run"),
          new Advice(
              "too many operations",
              "raise --max-txn-ops of that cluster, and " + EtcdConfig.TXN_OPS + " with it"),
          new Advice("too large", RAISE_REQUEST_LIMIT),
          new Advice("larger than max", RAISE_REQUEST_LIMIT),
          new Advice("user name is empty", LOG_IN),
          new Advice("login refused", LOG_IN),
          new Advice(
              "permission denied",
              "grant the role of its "
                  + EtcdConfig.USER
                  + " these keys: a source reads all, a sink also writes, under "
                  + EtcdConfig.APPLIED_PREFIX
                  + " as well"),
          new Advice("ssl", CHECK_TLS),
          new Advice("certificate", CHECK_TLS),
          new Advice("network closed", CHECK_TLS));

  /**
   * The codes of the errors that this module's requests can cause, by the start of their text. An
   * error that is not listed stays UNKNOWN behind a proxy, and is retried.
   */
  private static final Map<Status.Code, List<String>> CODES =
      Map.of(
          Status.Code.INVALID_ARGUMENT,
          List.of(
              "key is not provided",
              "key not found",
              "value is provided",
              "lease is provided",
              "too many operations",
              "duplicate key",
              "invalid sort option",
              "request is too large",
              "user name is empty",
              "authentication failed",
              "revision of auth store is old"),
          Status.Code.OUT_OF_RANGE,
          List.of("mvcc: required revision", "too large lease TTL"),
          Status.Code.RESOURCE_EXHAUSTED,
          List.of("mvcc: database space exceeded", "too many requests"),
          Status.Code.NOT_FOUND,
          List.of("requested lease not found"),
          Status.Code.PERMISSION_DENIED,
          List.of("permission denied"),
          Status.Code.UNAUTHENTICATED,
          List.of("invalid auth token"),
          Status.Code.FAILED_PRECONDITION,
          List.of(
              "lease already exists",
              "user name not found",
              "authentication is not enabled",
              "not leader",
              "not capable",
              "rpc not supported for learner"),
          Status.Code.UNAVAILABLE,
          List.of(
              "no leader",
              "leader changed",
              "server stopped",
              "request timed out",
              "unhealthy cluster"),
          Status.Code.DATA_LOSS,
          List.of("corrupt cluster"));

  private EtcdErrors() {}

  /**
   * Returns an error with the code that etcd gave it. etcd's gRPC proxy passes on only the text,
   * with the code UNKNOWN. Any other status is returned as it is.
   */
  public static Status restoreCode(Status status) {
    String text = status.getDescription();
    if (status.getCode() != Status.Code.UNKNOWN || text == null) {
      return status;
    }
    return CODES.entrySet().stream()
        .filter(code -> code.getValue().stream().anyMatch(each -> text.startsWith(SERVER + each)))
        .findFirst()
        .map(code -> code.getKey().toStatus().withDescription(text).withCause(status.getCause()))
        .orElse(status);
  }

  /**
   * Returns the response of an HTTP proxy with a code of its own. gRPC's own codes and the proxy's
   * error page could be mistaken for errors of etcd, such as a missing permission. Any other status
   * is returned as it is.
   */
  static Status translateHttp(Status status) {
    return ProxyResponse.of(status)
        .map(response ->
            (response.isPermanent() ? Status.FAILED_PRECONDITION : Status.UNAVAILABLE)
                .withDescription(response.toString()))
        .orElse(status);
  }

  /** Returns whether a proxy has rejected the request permanently. */
  public static boolean isRefusedByProxy(Status status) {
    return ProxyResponse.of(status).filter(ProxyResponse::isPermanent).isPresent();
  }

  /**
   * Converts a failed authentication into the status of the call that needed it, because gRPC does
   * not let credentials pass on every status code.
   */
  static Status loginFailure(Status status) {
    return isPermanent(status)
        ? Status.UNAUTHENTICATED.withDescription(LOGIN_REFUSED + ": " + text(status))
        : status;
  }

  /** Returns whether etcd has answered with this error, rather than not at all. */
  static boolean isFromEtcd(Status status) {
    return contains(status, SERVER);
  }

  /**
   * Returns whether a retriable failure comes from a slow cluster, rather than from a connection
   * that fails.
   */
  public static boolean isDelay(RsmException failure) {
    Status status = Status.fromThrowable(failure);
    return failure.getCause() == null
        || status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || isFromEtcd(status);
  }

  /**
   * Returns whether the server has ended the TLS handshake with an alert that demands a client
   * certificate. Java and OpenSSL name the alerts alike.
   */
  static boolean demandsCertificate(Status status) {
    return contains(status, "certificate_required")
        || contains(status, "bad_certificate")
        || contains(status, "handshake_failure");
  }

  /** Returns whether a login failed because the cluster has authentication disabled. */
  static boolean authenticationIsOff(Status status) {
    return contains(status, "authentication is not enabled");
  }

  /**
   * Returns whether authenticating again may fix the failure: the token has expired, users or roles
   * have changed, or authentication has been enabled.
   */
  public static boolean needsLogin(Status status) {
    return contains(status, "invalid auth token")
        || contains(status, "auth store is old")
        || contains(status, "user name is empty");
  }

  /**
   * Like {@link #needsLogin}, but also covers etcd before 3.4.22 and 3.5.6, which reports an
   * expired token on a watch as "permission denied".
   */
  public static boolean mayNeedLogin(Status status) {
    return needsLogin(status) || status.getCode() == Status.Code.PERMISSION_DENIED;
  }

  /**
   * Returns whether a retry cannot succeed, because the request or the configuration is wrong. A
   * failed precondition of etcd is not permanent: a learner can become a voter, and a starting
   * member becomes ready.
   */
  public static boolean isPermanent(Status status) {
    return switch (status.getCode()) {
      case UNIMPLEMENTED, OUT_OF_RANGE, PERMISSION_DENIED -> true;
      case INVALID_ARGUMENT -> !contains(status, "auth store is old");
      case RESOURCE_EXHAUSTED -> contains(status, "larger than max");
      case NOT_FOUND -> contains(status, "lease not found");
      case UNAUTHENTICATED -> contains(status, LOGIN_REFUSED);
      case FAILED_PRECONDITION -> isRefusedByProxy(status);
      default -> false;
    };
  }

  /**
   * Returns whether etcd or a proxy has rejected a request for its size or its number of
   * operations.
   */
  public static boolean exceedsLimit(Status status) {
    return contains(status, "too many operations")
        || contains(status, "request is too large")
        || contains(status, "larger than max")
        || ProxyResponse.of(status).filter(ProxyResponse::isTooLarge).isPresent();
  }

  /** Returns whether the text of a failure contains these lowercase words. */
  public static boolean contains(Status status, String words) {
    return text(status).toLowerCase(Locale.ROOT).contains(words);
  }

  /** Returns the retriable error for a member that a reader has retried for too long. */
  public static RsmException unreachable(String who, Duration limit, Status last) {
    String duration = limit.toMillis() + " ms (" + EtcdConfig.UNREACHABLE_TIMEOUT + ")";
    return outage(who, duration, last);
  }

  /** Returns the retriable error for a request that is still pending while members keep failing. */
  public static RsmException unanswered(String what, String who, Duration elapsed, Status last) {
    RsmException failure = outage(who, elapsed.toMillis() + " ms", last);
    return new RsmException(
        failure.getMessage() + ". Meanwhile " + what + " waits; nothing is lost",
        true,
        failure.getCause());
  }

  private static RsmException outage(String who, String duration, Status last) {
    String message =
        isFromEtcd(last)
            ? "%s has refused all requests for %s, last error: %s%s"
            : "%s has been unreachable for %s, last error: %s%s; check "
                + EtcdConfig.ENDPOINTS
                + " and that etcd runs";
    return new RsmException(
        message.formatted(who, duration, text(last), advice(last)), true, last.asException());
  }

  /** Returns whether a request failed because its revision is compacted or in the future. */
  public static boolean isLost(Status status) {
    return contains(status, "has been compacted") || contains(status, "is a future revision");
  }

  /** Returns the fatal error for a request that etcd has rejected permanently. */
  public static RsmException refused(String what, String by, Status status) {
    if (isLost(status)) {
      return new HistoryUnavailableException(
          text(status), what + " is not possible any more: " + text(status));
    }
    return new RsmException(
        what
            + (isRefusedByProxy(status) ? " has not reached etcd " : " was refused by etcd ")
            + by
            + ": "
            + text(status)
            + advice(status),
        false,
        status.asException());
  }

  /** Returns whether this client has rejected a response because of its size. */
  static boolean isResponseTooLarge(Status status) {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && contains(status, "exceeds maximum size");
  }

  /** Returns the advice for an error with a leading semicolon, or an empty string. */
  private static String advice(Status status) {
    return ProxyResponse.of(status)
        .map(ProxyResponse::remedy)
        .or(() ->
            ADVICE.stream()
                .filter(advice -> contains(status, advice.words()))
                .findFirst()
                .map(Advice::text))
        .map(text -> "; " + text)
        .orElse("");
  }

  /** Returns in a few words why a request has failed, without the codes of gRPC. */
  public static String reason(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no response";
    }
    if (contains(status, "connection refused")) {
      return "connection refused";
    }
    String reason =
        status.getCause() == null
            ? status.getDescription()
            : Throwables.getRootCause(failure).getMessage();
    return reason == null ? text(status) : reason;
  }

  public static String text(Status status) {
    StringBuilder text = new StringBuilder(status.getCode().toString());
    // gRPC has this description for every network error, and only the cause names it.
    if (status.getDescription() != null && !status.getDescription().equals("io exception")) {
      text.append(": ").append(status.getDescription());
    }
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause.getMessage() != null && text.indexOf(cause.getMessage()) < 0) {
        text.append(": ").append(cause.getMessage());
      }
    }
    return text.toString();
  }
}
