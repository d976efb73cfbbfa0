package io.picsou.connect.source.algorand;

import io.picsou.common.Backoff;
import io.picsou.common.Timer;
import io.picsou.connect.source.algorand.AlgodClient.Response;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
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
 * Fetches blocks from one node, in order. A node gives the same response for a future round as for
 * one that it has pruned, so a block is requested only after the node's status shows that the round
 * exists. Other threads may call only {@link #close}.
 */
final class BlockFetcher {
  /** How long a node holds a long poll for a new round before it responds anyway. */
  private static final Duration LONG_POLL = Duration.ofSeconds(60);

  /** The time between two status requests to a node that is catching up or has no new round. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * How long the fetcher waits for a new round before it identifies the node again. A node of
   * another network holds the long poll like an idle one, and a restart need not break it visibly.
   */
  private static final Duration RECHECK = Duration.ofSeconds(4);

  private static final Logger LOG = LoggerFactory.getLogger(BlockFetcher.class);

  private enum State {
    /** Asks for the genesis hash, which identifies the node's network. */
    GENESIS,
    STATUS,
    /** Asks for blocks of earlier rounds, which identify the node's chain. */
    COMPARE,
    /** Long-polls the status until there is a new round. */
    AWAIT_ROUND,
    BLOCK
  }

  private final AlgodClient node;
  private final ChainVerifier chain;
  private final Backoff backoff;
  private final int requests;
  private final NodeErrors errors;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** The block requests in flight, by round. */
  private final TreeMap<Long, CompletableFuture<Response>> blocks = new TreeMap<>();

  private State state = State.GENESIS;

  /** The request of the state GENESIS, STATUS or COMPARE, or null if it has not been sent yet. */
  private CompletableFuture<Response> pending;

  /** The long poll for the next round, or null. It stays open while the node is identified. */
  private CompletableFuture<Response> longPoll;

  private long recheckNanos;

  /** The rounds that the state COMPARE has yet to request. */
  private final Deque<Long> toCompare = new ArrayDeque<>();

  /** The newest round that the node is known to have. */
  private long newest;

  /**
   * Whether the node lacked a block that its status showed. If this happens twice in a row, the
   * block was pruned.
   */
  private boolean missing;

  private boolean checkedFollowerMode;
  private final Timer resume = Timer.expired(PAUSE);
  private String outage;

  BlockFetcher(AlgorandConfig config, ChainVerifier chain) {
    this.node = new AlgodClient(config);
    this.chain = chain;
    this.backoff = config.backoff();
    this.requests = config.catchUpRequests();
    this.errors = new NodeErrors(node.toString());
  }

  /** Returns the next block of the chain, or null on timeout or if the fetcher was closed. */
  Block next(Duration timeout) throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (closed.getCount() > 0) {
      long pause = resume.remainingNanos();
      long left = deadline.remainingNanos();
      if (pause > 0) {
        closed.await(Math.min(pause, left), TimeUnit.NANOSECONDS);
        if (pause >= left) {
          return null;
        }
        continue;
      }
      long wait =
          state == State.AWAIT_ROUND ? Math.min(left, recheckNanos - System.nanoTime()) : left;
      try {
        Response answer = currentRequest().get(wait, TimeUnit.NANOSECONDS);
        Block block = handleResponse(answer);
        if (block != null) {
          return block;
        }
      } catch (TimeoutException e) {
        if (wait == left) {
          return null;
        }
        transitionTo(State.GENESIS);
      } catch (CancellationException e) {
        discardRequest();
      } catch (ExecutionException e) {
        errors.throwIfTooLarge(e);
        if (state == State.COMPARE) {
          handleEarlierBlock(null);
        } else {
          failed(errors.text(e.getCause()));
        }
      }
    }
    return null;
  }

  /** Returns why the node gave no usable response, or null if it did. */
  String outage() {
    return outage;
  }

  private CompletableFuture<Response> currentRequest() {
    if (state == State.BLOCK) {
      long last = Math.min(newest, chain.next() + requests - 1);
      for (long round = chain.next(); round <= last; round++) {
        blocks.computeIfAbsent(round, this::requestBlock);
      }
      return blocks.get(chain.next());
    }
    if (state == State.AWAIT_ROUND) {
      if (longPoll == null) {
        longPoll = node.get("/v2/status/wait-for-block-after/" + (chain.next() - 1), LONG_POLL);
      }
      return longPoll;
    }
    if (pending == null) {
      pending =
          switch (state) {
            case GENESIS -> node.get("/versions");
            case STATUS -> node.get("/v2/status");
            default -> requestBlock(toCompare.element());
          };
    }
    return pending;
  }

  private CompletableFuture<Response> requestBlock(long round) {
    return node.get("/v2/blocks/" + round + "?format=msgpack");
  }

  /** Handles a response and advances the state. Returns the block if the response contained one. */
  private Block handleResponse(Response answer) {
    if (state == State.COMPARE) {
      handleEarlierBlock(answer);
      return null;
    }
    if (state == State.AWAIT_ROUND) {
      longPoll = null;
    }
    if (state == State.BLOCK && errors.isMissing(answer)) {
      handleMissingBlock();
      return null;
    }
    if (!answer.isOk()) {
      errors.throwIfFatal(answer);
      if (answer.status() == 503) {
        // The status shows whether the node is in fast catchup, which may outlast any timeout.
        transitionTo(State.GENESIS);
      }
      failed(answer.toString());
      return null;
    }
    if (state == State.BLOCK) {
      return handleBlock(answer);
    }
    if (state == State.GENESIS) {
      handleGenesis(answer);
    } else {
      handleStatus(answer);
    }
    return null;
  }

  private Block handleBlock(Response answer) {
    try {
      Block block = Block.parse(answer.body());
      blocks.remove(chain.next());
      chain.append(block);
      succeeded();
      missing = false;
      if (chain.next() > newest) {
        transitionTo(State.AWAIT_ROUND);
      }
      return block;
    } catch (EOFException e) {
      failed("round " + chain.next() + " is " + e.getMessage());
      return null;
    } catch (IOException e) {
      throw errors.malformed(chain.next(), e);
    }
  }

  private void handleMissingBlock() {
    if (missing) {
      throw errors.pruned(chain.next(), newest);
    }
    missing = true;
    transitionTo(State.GENESIS);
  }

  /**
   * Compares a block of an earlier round with the chain. A failure proves nothing and is not
   * retried, because the node may have pruned the block.
   *
   * @param answer null if the request failed
   */
  private void handleEarlierBlock(Response answer) {
    long round = toCompare.remove();
    if (answer != null && answer.isOk()) {
      try {
        chain.compare(round, Block.parse(answer.body()));
      } catch (IOException e) {
        LOG.debug("Round {} of Algorand node {} cannot be compared", round, node, e);
      }
    }
    advance();
  }

  private void handleGenesis(Response answer) {
    String hash = answer.field("genesis_hash_b64");
    if (hash == null) {
      failed("no genesis hash in its answer to /versions");
      return;
    }
    chain.verifyGenesis(hash);
    transitionTo(State.STATUS);
  }

  private void handleStatus(Response answer) {
    String last = answer.field("last-round");
    String catchpoint = answer.field("catchpoint");
    if (last == null || !last.matches("\\d{1,18}")) {
      failed("no last-round in its status");
      return;
    }
    if (catchpoint != null && !catchpoint.isEmpty()) {
      awaitCatchup(catchpoint);
      return;
    }
    newest = Long.parseLong(last);
    if (newest >= chain.next()) {
      checkedFollowerMode = false;
    } else if (state == State.AWAIT_ROUND) {
      checkFollowerMode();
      transitionTo(State.GENESIS);
      return;
    } else {
      errors.throwIfOutdated(answer, newest);
      missing = false;
      if (chain.isAheadOf(newest)) {
        awaitKnownRounds();
      } else {
        succeeded();
      }
    }
    toCompare.addAll(chain.roundsToCompare(newest));
    advance();
  }

  /** Waits for a node that lacks rounds which were read. It may be synchronizing them again. */
  private void awaitKnownRounds() {
    String behind =
        ("Algorand node %s has not reached round %s, which was read before. The source waits for"
                + " it. If the network was recreated, start a new log with another rsm.id")
            .formatted(node, chain.next() - 1);
    if (!behind.equals(outage)) {
      LOG.warn("{}", behind);
    }
    backoff.succeeded();
    outage = behind;
  }

  /** Enters the state that follows a status. */
  private void advance() {
    if (!toCompare.isEmpty()) {
      transitionTo(State.COMPARE);
    } else {
      transitionTo(newest >= chain.next() ? State.BLOCK : State.AWAIT_ROUND);
    }
  }

  /**
   * Waits for a node in fast catchup, which downloads a newer state of the ledger and may take
   * hours.
   */
  private void awaitCatchup(String catchpoint) {
    if (outage == null || !outage.contains(catchpoint)) {
      outage = "Algorand node " + node + " catches up to " + catchpoint;
      LOG.info("{}; waiting until it has", outage);
    }
    backoff.succeeded();
    transitionTo(State.GENESIS);
    resume.reset();
  }

  /**
   * Warns once if the node is in follower mode, where it stalls until its sync round is advanced.
   * Other nodes respond with 404.
   */
  private void checkFollowerMode() {
    resume.reset();
    if (!checkedFollowerMode) {
      checkedFollowerMode = true;
      var unused =
          node.get("/v2/ledger/sync")
              .thenAccept(answer -> {
                if (answer.isOk()) {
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

  private void succeeded() {
    backoff.succeeded();
    outage = null;
  }

  private void failed(String reason) {
    if (closed.getCount() == 0) {
      return;
    }
    discardRequest();
    if (state != State.BLOCK) {
      // Another network may answer next. In the state BLOCK, the block itself shows that.
      transitionTo(State.GENESIS);
    }
    outage = "Algorand node " + node + " does not answer: " + reason;
    long now = System.nanoTime();
    resume.reset(Duration.ofNanos(backoff.failed(now)));
    LOG.info("{}; retrying", outage);
    if (backoff.exhausted(now)) {
      backoff.succeeded();
      throw errors.unreachable(backoff.limit(), reason);
    }
  }

  /**
   * Discards the current request so that it is sent again. Requests for later blocks stay in
   * flight.
   */
  private void discardRequest() {
    pending = null;
    cancelLongPoll();
    blocks.remove(chain.next());
  }

  private void cancelLongPoll() {
    if (longPoll != null) {
      longPoll.cancel(true);
      longPoll = null;
    }
  }

  private void transitionTo(State next) {
    state = next;
    pending = null;
    recheckNanos = System.nanoTime() + RECHECK.toNanos();
    if (next == State.BLOCK) {
      cancelLongPoll();
    } else {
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
