package io.picsou.connect.source.algorand;

import io.picsou.connect.source.algorand.AlgodClient.Response;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Classifies a node's errors, and creates exceptions that tell the user what to do.
 *
 * @param node the node's address
 */
record NodeErrors(String node) {
  /**
   * Returns whether the node lacks the block. Releases from 3.10 on respond with 404, and older
   * ones with 500.
   */
  boolean isMissing(Response answer) {
    return answer.status() == 404
        || (answer.status() == 500 && answer.text().contains("ledger does not have entry"));
  }

  /** Throws if the response is an error that retrying cannot fix. */
  void throwIfFatal(Response answer) {
    if (answer.status() == 401) {
      throw RsmException.fatal(
          ("Algorand node %s refuses the token (%s). Set %s to the content of algod.token in the"
                  + " node's data directory.")
              .formatted(node, answer, AlgorandConfig.TOKEN));
    }
    if (answer.status() == 400) {
      throw RsmException.fatal(
          ("Algorand node %s refuses to continue (%s). Install a newer release of the node if"
                  + " its network has a new protocol.")
              .formatted(node, answer));
    }
  }

  void throwIfTooLarge(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LimitedBody.TooLargeException) {
        throw RsmException.fatal(
            "Algorand node %s: %s. Check that %s names an algod."
                .formatted(node, cause.getMessage(), AlgorandConfig.ENDPOINT));
      }
    }
  }

  void throwIfOutdated(Response status, long newest) {
    if ("true".equals(status.field("stopped-at-unsupported-round"))) {
      throw RsmException.fatal(
          ("Algorand node %s has stopped at round %s, because the next one has a newer protocol."
                  + " Install a newer release of the node.")
              .formatted(node, newest));
    }
  }

  RsmException pruned(long wanted, long newest) {
    return RsmException.fatal(
        ("Algorand node %s is at round %s and has deleted round %s, which comes next. Set %s"
                + " to a node that still has it: one with Archival=true, or with a larger"
                + " MaxBlockHistoryLookback. Nodes keep about 1,300 rounds by default.")
            .formatted(node, newest, wanted, AlgorandConfig.ENDPOINT));
  }

  RsmException malformed(long round, IOException why) {
    return RsmException.fatal(
        ("Algorand node %s returned something other than a block for round %s: %s. Check that"
                + " %s names an algod.")
            .formatted(node, round, why.getMessage(), AlgorandConfig.ENDPOINT));
  }

  RsmException unreachable(Duration since, String why) {
    return new RsmException(
        ("Algorand node %s has not answered for %s ms, last error: %s. Check %s and that the"
                + " node is running.")
            .formatted(node, since.toMillis(), why, AlgorandConfig.ENDPOINT),
        true,
        null);
  }

  /**
   * Describes a connection failure including its causes, because the outermost exception often has
   * no message.
   */
  String text(Throwable failure) {
    if (failure instanceof TimeoutException) {
      return "no answer in time";
    }
    StringBuilder text = new StringBuilder(failure.getClass().getSimpleName());
    String remedy = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause.getMessage() != null && text.indexOf(cause.getMessage()) < 0) {
        text.append(": ").append(cause.getMessage());
      }
      if (cause instanceof SSLException) {
        remedy = " (" + AlgorandConfig.SSL_CA + " sets the trusted CA certificates)";
      }
    }
    return text + remedy;
  }
}
