package io.picsou.rsm.algorand;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.algorand.AlgodClient.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * What a node's errors mean, and what to do about them.
 *
 * @param node its address
 */
record NodeErrors(String node) {
  /** Whether a node lacks the block, as releases from 3.10 on say it, and as older ones do. */
  boolean isMissing(Answer answer) {
    return answer.status() == 404
        || (answer.status() == 500 && answer.text().contains("ledger does not have entry"));
  }

  /** Refusals that asking again cannot mend. */
  void throwIfLasting(Answer answer) {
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

  void throwIfOutdated(Answer status, long newest) {
    if ("true".equals(status.field("stopped-at-unsupported-round"))) {
      throw RsmException.fatal(
          ("Algorand node %s has stopped at round %d, because the next one has a newer protocol."
                  + " Install a newer release of the node.")
              .formatted(node, newest));
    }
  }

  RsmException deleted(long wanted, long newest) {
    return RsmException.fatal(
        ("Algorand node %s is at round %d and has deleted round %d, which comes next. Set %s"
                + " to a node that still has it: one with Archival=true, or with a larger"
                + " MaxBlockHistoryLookback. Nodes keep about 1,300 rounds by default.")
            .formatted(node, newest, wanted, AlgorandConfig.ENDPOINT));
  }

  RsmException malformed(long round, IOException why) {
    return RsmException.fatal(
        ("Algorand node %s returned something other than a block for round %d: %s. Check that"
                + " %s names an algod.")
            .formatted(node, round, why.getMessage(), AlgorandConfig.ENDPOINT));
  }

  RsmException away(Duration since, String why) {
    return new RsmException(
        ("Algorand node %s has not answered for %d ms, last error: %s. Check %s and that the"
                + " node is running.")
            .formatted(node, since.toMillis(), why, AlgorandConfig.ENDPOINT),
        true,
        null);
  }

  /** A failure of the connection, with its causes: the first one often has no text. */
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
        remedy = " (" + AlgorandConfig.SSL_CA + " names whom to trust)";
      }
    }
    return text + remedy;
  }
}
