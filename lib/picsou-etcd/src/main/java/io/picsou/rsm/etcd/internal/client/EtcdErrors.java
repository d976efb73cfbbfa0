package io.picsou.rsm.etcd.internal.client;

import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LostPlaceException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Decides what a failed request to etcd means, and puts it into words. The codes and texts are
 * those of etcd's {@code rpctypes}; where releases give one text different codes, the text decides.
 * Stateless.
 */
public final class EtcdErrors {
  private static final String LOGIN_REFUSED = "login refused";

  private static final String LOG_IN =
      "set " + EtcdConfig.USER + " and " + EtcdConfig.PASSWORD + " to a user of that cluster";
  private static final String CHECK_TLS = "check https and etcd.ssl.*";
  private static final String TAKE_LARGER = "raise --max-request-bytes of that cluster";

  private record Advice(String words, String text) {}

  /** What an operator can do: the first one whose words are in the error holds. */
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
          new Advice("too large", TAKE_LARGER),
          new Advice("larger than max", TAKE_LARGER),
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

  private EtcdErrors() {}

  /** A failed login as the status of the call that needed it; gRPC does not pass all codes on. */
  static Status login(Status status) {
    return hopeless(status)
        ? Status.UNAUTHENTICATED.withDescription(LOGIN_REFUSED + ": " + text(status))
        : status;
  }

  /** Whether a login was refused because the cluster asks nobody to log in. */
  static boolean authenticationIsOff(Status status) {
    return says(status, "authentication is not enabled");
  }

  /**
   * Whether a new login may help a user who has a name: the member forgot the token, users or roles
   * have changed, or authentication was switched on since.
   */
  public static boolean needsLogin(Status status) {
    return says(status, "invalid auth token")
        || says(status, "auth store is old")
        || says(status, "user name is empty");
  }

  /** The same, also for releases before 3.4.22 and 3.5.6, which deny a forgotten token watches. */
  static boolean mayNeedLogin(Status status) {
    return needsLogin(status) || status.getCode() == Status.Code.PERMISSION_DENIED;
  }

  /**
   * Whether no later attempt can succeed, because the request or the set-up is wrong. A failed
   * precondition is none of these: a learner becomes a voter, a starting member gets ready.
   */
  public static boolean hopeless(Status status) {
    return switch (status.getCode()) {
      case UNIMPLEMENTED, OUT_OF_RANGE, PERMISSION_DENIED -> true;
      case INVALID_ARGUMENT -> !says(status, "auth store is old");
      case RESOURCE_EXHAUSTED -> says(status, "larger than max");
      case NOT_FOUND -> says(status, "lease not found");
      case UNAUTHENTICATED -> says(status, LOGIN_REFUSED);
      default -> false;
    };
  }

  public static boolean says(Status status, String words) {
    return text(status).toLowerCase(Locale.ROOT).contains(words);
  }

  /** A reader gives up on its member for now. */
  public static RsmException unreachable(String who, Duration limit, Status last) {
    String times = limit.toMillis() + " ms (" + EtcdConfig.UNREACHABLE_TIMEOUT + ")";
    return trouble(who, times, last);
  }

  /** Members fail, and a request waits for them. */
  public static RsmException unanswered(String what, String who, Duration since, Status last) {
    RsmException trouble = trouble(who, since.toMillis() + " ms", last);
    return new RsmException(
        trouble.getMessage() + ". Meanwhile " + what + " waits; nothing is lost",
        true,
        trouble.getCause());
  }

  private static RsmException trouble(String who, String times, Status last) {
    String message =
        says(last, "etcdserver:")
            ? "%s has refused all requests for %s, last error: %s%s"
            : "%s has been unreachable for %s, last error: %s%s; check "
                + EtcdConfig.ENDPOINTS
                + " and that etcd runs";
    return new RsmException(
        message.formatted(who, times, text(last), advice(last)), true, last.asException());
  }

  /** Whether a request was about a revision that cannot be read. */
  public static boolean isLost(Status status) {
    return says(status, "has been compacted") || says(status, "is a future revision");
  }

  /** A request that etcd will never take, with what to do about it. */
  public static RsmException refused(String what, String by, Status status) {
    if (isLost(status)) {
      return new LostPlaceException(
          text(status), what + " is not possible any more: " + text(status));
    }
    return new RsmException(
        what + " was refused by etcd " + by + ": " + text(status) + advice(status),
        false,
        status.asException());
  }

  /** Begins with a semicolon; empty if there is nothing to add to the error. */
  private static String advice(Status status) {
    return ADVICE.stream()
        .filter(advice -> says(status, advice.words()))
        .findFirst()
        .map(advice -> "; " + advice.text())
        .orElse("");
  }

  public static String text(Status status) {
    StringBuilder text = new StringBuilder(status.getCode().toString());
    if (status.getDescription() != null) {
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
