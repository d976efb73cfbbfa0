package io.picsou.rsm.algorand;

import io.picsou.rsm.algorand.AlgodClient.Answer;
import io.picsou.rsm.internal.Backoff;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a chain's blocks from one node, in order. A node answers alike for a round that is to
 * come and for one that it has deleted. So a block is asked for only when the node's status says
 * that the chain has it. Only {@link #close} may be called by other threads.
 */
final class BlockFetcher {
  /** How long a node waits for a new round before it answers all the same. */
  private static final Duration NODE_WAITS = Duration.ofSeconds(60);

  /** The pause between two looks at a node that is busy with itself. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(BlockFetcher.class);

  private enum Question {
    /** Which network the node belongs to. */
    GENESIS,
    STATUS,
    /** The status, as soon as there is another round. */
    NEWS,
    BLOCK
  }

  private final AlgodClient node;
  private final ChainVerifier chain;
  private final Backoff backoff;
  private final int requests;
  private final NodeErrors trouble;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** The blocks that were asked for, by their rounds. */
  private final TreeMap<Long, CompletableFuture<Answer>> blocks = new TreeMap<>();

  private Question question = Question.GENESIS;

  /** The answer to a question other than for blocks; null if it is still to be asked. */
  private CompletableFuture<Answer> pending;

  /** The newest round that the node is known to have. */
  private long newest;

  /** Whether the node had no block where its status says that there is one. */
  private boolean missing;

  private boolean standsStill;
  private long resumeNanos = System.nanoTime();
  private String outage;

  BlockFetcher(AlgorandConfig config, ChainVerifier chain) {
    this.node = new AlgodClient(config);
    this.chain = chain;
    this.backoff = config.backoff();
    this.requests = config.catchUpRequests();
    this.trouble = new NodeErrors(node.toString());
  }

  /**
   * The next block of the chain.
   *
   * @return null if it does not come within the timeout, or this was closed
   */
  Block next(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (closed.getCount() > 0) {
      long pause = resumeNanos - System.nanoTime();
      long left = Math.max(0, deadline - System.nanoTime());
      if (pause > 0) {
        closed.await(Math.min(pause, left), TimeUnit.NANOSECONDS);
        if (pause >= left) {
          return null;
        }
        continue;
      }
      try {
        Answer answer = ask().get(left, TimeUnit.NANOSECONDS);
        Block block = take(answer);
        if (block != null) {
          return block;
        }
      } catch (TimeoutException e) {
        return null;
      } catch (CancellationException e) {
        forget();
      } catch (ExecutionException e) {
        trouble.throwIfTooLarge(e);
        failed(trouble.text(e.getCause()));
      }
    }
    return null;
  }

  /** Why the node gave no answer that helps; null if it did. */
  String outage() {
    return outage;
  }

  private CompletableFuture<Answer> ask() {
    if (question == Question.BLOCK) {
      long last = Math.min(newest, chain.next() + requests - 1);
      for (long round = chain.next(); round <= last; round++) {
        blocks.computeIfAbsent(round, each -> node.get("/v2/blocks/" + each + "?format=msgpack"));
      }
      return blocks.get(chain.next());
    }
    if (pending == null) {
      pending =
          switch (question) {
            case GENESIS -> node.get("/versions");
            case STATUS -> node.get("/v2/status");
            default ->
                node.get("/v2/status/wait-for-block-after/" + (chain.next() - 1), NODE_WAITS);
          };
    }
    return pending;
  }

  /** Returns a block if the answer is one. */
  private Block take(Answer answer) {
    if (question == Question.BLOCK && trouble.isMissing(answer)) {
      lacksBlock();
      return null;
    }
    if (!answer.isGood()) {
      trouble.throwIfLasting(answer);
      if (answer.status() == 503 && question != Question.GENESIS) {
        // Its status tells whether it catches up, which may take longer than any limit.
        turnTo(Question.STATUS);
      }
      failed(answer.toString());
      return null;
    }
    if (question == Question.BLOCK) {
      return block(answer);
    }
    if (question == Question.GENESIS) {
      takeGenesis(answer);
    } else {
      takeStatus(answer);
    }
    return null;
  }

  private Block block(Answer answer) {
    try {
      Block block = Block.parse(answer.body());
      blocks.remove(chain.next());
      chain.append(block);
      worked();
      missing = false;
      if (chain.next() > newest) {
        turnTo(Question.NEWS);
      }
      return block;
    } catch (EOFException e) {
      failed("round " + chain.next() + " is " + e.getMessage());
      return null;
    } catch (IOException e) {
      throw trouble.malformed(chain.next(), e);
    }
  }

  private void lacksBlock() {
    if (missing) {
      throw trouble.deleted(chain.next(), newest);
    }
    missing = true;
    turnTo(Question.STATUS);
  }

  private void takeGenesis(Answer answer) {
    String hash = answer.field("genesis_hash_b64");
    if (hash == null) {
      failed("no genesis hash in its answer to /versions");
      return;
    }
    chain.belongsTo(hash);
    turnTo(Question.STATUS);
  }

  private void takeStatus(Answer answer) {
    String last = answer.field("last-round");
    String catchpoint = answer.field("catchpoint");
    if (last == null || !last.matches("\\d{1,18}")) {
      failed("no last-round in its status");
      return;
    }
    if (catchpoint != null && !catchpoint.isEmpty()) {
      catchesUp(catchpoint);
      return;
    }
    newest = Long.parseLong(last);
    if (newest >= chain.next()) {
      standsStill = false;
      turnTo(Question.BLOCK);
      return;
    }
    trouble.throwIfOutdated(answer, newest);
    worked();
    missing = false;
    if (question == Question.NEWS) {
      lookWhyNothingComes();
    }
    turnTo(Question.NEWS);
  }

  /** The node fetches a newer state of the ledger, which may take hours. */
  private void catchesUp(String catchpoint) {
    if (outage == null || !outage.contains(catchpoint)) {
      outage = "Algorand node " + node + " catches up to " + catchpoint;
      LOG.info("{}; waiting until it has", outage);
    }
    backoff.succeeded();
    turnTo(Question.STATUS);
    pause(PAUSE.toNanos());
  }

  /** A follower node stands still until somebody moves its sync round; others answer 404. */
  private void lookWhyNothingComes() {
    pause(PAUSE.toNanos());
    if (!standsStill) {
      standsStill = true;
      var unused =
          node.get("/v2/ledger/sync")
              .thenAccept(
                  answer -> {
                    if (answer.isGood()) {
                      LOG.warn(
                          "Algorand node {} is in follower mode and paused at its sync round"
                              + " {}. Advance the sync round (POST /v2/ledger/sync/ROUND), or"
                              + " use a node that is not a follower",
                          node,
                          answer.field("round"));
                    }
                  });
    }
  }

  private void worked() {
    backoff.succeeded();
    outage = null;
  }

  private void failed(String why) {
    if (closed.getCount() == 0) {
      return;
    }
    forget();
    outage = "Algorand node " + node + " does not answer: " + why;
    long now = System.nanoTime();
    pause(backoff.failed(now));
    LOG.info("{}; retrying", outage);
    if (backoff.exhausted(now)) {
      backoff.succeeded();
      throw trouble.away(backoff.limit(), why);
    }
  }

  private void pause(long nanos) {
    resumeNanos = System.nanoTime() + nanos;
  }

  /** Has the present question asked anew; other blocks may still come. */
  private void forget() {
    pending = null;
    blocks.remove(chain.next());
  }

  private void turnTo(Question next) {
    question = next;
    pending = null;
    if (next != Question.BLOCK) {
      blocks.values().forEach(each -> each.cancel(true));
      blocks.clear();
    }
  }

  /** Ends a waiting {@link #next}. */
  void close() {
    closed.countDown();
    node.close();
  }
}
