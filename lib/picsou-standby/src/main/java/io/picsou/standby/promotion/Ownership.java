package io.picsou.standby.promotion;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaderLease;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The exclusive right to prepare one fenced key range for clients. The owner holds a key with a
 * short lease, which a background thread keeps alive. Every transaction of the promotion compares
 * that key, so safety does not depend on timing: once the lease has ended, etcd applies none of the
 * former owner's transactions, including those in flight. Not thread-safe.
 */
public final class Ownership implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * How long an ownership outlasts its last renewal, and how long one of its requests may be
   * retried.
   */
  public record Timeouts(Duration ttl, Duration request) {
    /**
     * A command waits for the lease of a killed one, so this is below the default of {@code
     * --give-up}.
     */
    private static final Duration MAX_TTL = Duration.ofSeconds(80);

    /** Returns the timeouts for the first attempt of a command, from its {@code --give-up}. */
    public static Timeouts of(Duration giveUp) {
      return new Timeouts(LeaderLease.TTL, Comparators.max(Promotion.TIMEOUT, giveUp));
    }

    /**
     * Returns the timeouts after a lost ownership, so that the same delay does not end every
     * attempt.
     */
    public Timeouts extended() {
      return new Timeouts(Comparators.min(MAX_TTL, ttl.multipliedBy(2)), request);
    }
  }

  private final EtcdConfig config;
  private final Duration ttl;
  private final ByteString key;
  private final ByteString value;
  private final KvClient etcd;
  private LeaderLease renewal;
  private WriteAudit audit;
  private long acquiredAt = -1;

  /** This is null until {@link #tryAcquire} has succeeded. */
  private List<Compare> conditions;

  /** Creates an instance for the range that has the given checkpoint, without contacting etcd. */
  public Ownership(EtcdConfig config, ByteString checkpointKey, Timeouts timeouts) {
    this(
        config,
        LeaseKeys.of(checkpointKey, config.appliedPrefix()).promotion("owner"),
        "v1",
        timeouts);
  }

  /** Creates an instance for another exclusive right. The value says what the owner does. */
  public Ownership(EtcdConfig config, ByteString key, String value, Timeouts timeouts) {
    this.ttl = timeouts.ttl();
    this.config = config;
    this.key = key;
    this.value = ByteString.copyFromUtf8(value);
    this.etcd = new KvClient(config, timeouts.request());
  }

  /**
   * Tries to become the owner. It may be called only once.
   *
   * @param premises further conditions that must hold now, and in every transaction of the owner
   * @return false if another command is the owner, or if a premise does not hold
   * @throws OwnershipLostException if the lease has expired before the owner's key was written
   */
  public boolean tryAcquire(List<Compare> premises) throws InterruptedException {
    long lease = new LeaseClient(etcd).grant(ttl);
    // If the lease expires, its replacement holds no key, so the ownership stays lost.
    renewal = new LeaderLease(config, lease, LeaderLease.TTL);
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
    try {
      etcd.call(
          "becoming the owner of the promotion",
          TxnRequest.newBuilder()
              .addAllCompare(premises)
              .addCompare(Requests.writtenAt(key, 0))
              .addSuccess(Requests.put(put))
              .build());
    } catch (RsmException e) {
      if (LeaseRestorer.isLeaseExpired(e)) {
        throw new OwnershipLostException();
      }
      throw e;
    }
    // The response does not decide, because a retry fails if the first attempt has succeeded.
    KeyValue owner = readOwner();
    if (owner.getLease() != lease) {
      return false;
    }
    List<Compare> all = new ArrayList<>(premises);
    acquiredAt = owner.getModRevision();
    all.add(Requests.writtenAt(key, acquiredAt));
    conditions = List.copyOf(all);
    return true;
  }

  /** Waits until the range has no owner. Returns false if it still has one after the timeout. */
  public boolean awaitVacancy(Duration timeout) throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (isTaken()) {
      if (deadline.isExpired()) {
        return false;
      }
      deadline.sleep(POLL_INTERVAL);
    }
    return true;
  }

  /**
   * Ends the ownership of a command that has stored another value. Returns false if there is none.
   */
  public boolean evictOtherKind() throws InterruptedException {
    TxnRequest eviction =
        TxnRequest.newBuilder()
            .addCompare(Requests.value(key, Compare.CompareResult.NOT_EQUAL, value))
            .addSuccess(Requests.delete(key))
            .build();
    return etcd.call("taking over a lock", eviction).getSucceeded();
  }

  /** Returns whether any command is the owner. */
  public boolean isTaken() throws InterruptedException {
    return readOwner().getVersion() > 0;
  }

  /**
   * Checks the ownership before a change outside etcd, which cannot be made conditional.
   *
   * @throws OwnershipLostException if this command is no longer the owner
   */
  public void requireHeld() throws InterruptedException {
    if (readOwner().getModRevision() != acquiredAt) {
      throw new OwnershipLostException();
    }
  }

  private KeyValue readOwner() throws InterruptedException {
    return etcd.get("reading the owner of the promotion", key, 0);
  }

  /** Returns the conditions that hold for as long as this command is the owner. */
  public List<Compare> conditions() {
    if (conditions == null) {
      throw new IllegalStateException("the ownership was not acquired");
    }
    return conditions;
  }

  /**
   * Commits operations in one transaction, and returns the cluster's revision after it.
   *
   * @throws OwnershipLostException if this command is no longer the owner
   */
  long commit(String what, List<RequestOp> operations) throws InterruptedException {
    return commit(what, operations, 1);
  }

  /** Commits the same transaction several times concurrently, and returns the highest revision. */
  long commit(String what, List<RequestOp> operations, int times) throws InterruptedException {
    return commitAll(what, Collections.nCopies(times, operations));
  }

  /** Commits several transactions in any order, and returns the highest revision. */
  long commitAll(String what, List<List<RequestOp>> transactions) throws InterruptedException {
    return send(what, transactions).stream()
        .mapToLong(each -> each.getHeader().getRevision())
        .max()
        .orElse(0);
  }

  /** Like {@link #commitAll}, but returns the responses. */
  List<TxnResponse> send(String what, List<List<RequestOp>> transactions)
      throws InterruptedException {
    return onResponses(etcd.calls(what, transactions.stream().map(this::asOwner).toList()));
  }

  /**
   * Commits a transaction without any retry.
   *
   * @throws OwnershipLostException also if its outcome is unknown. Only the end of this ownership
   *     ensures that it no longer commits
   */
  void commitOnce(String what, List<RequestOp> operations) throws InterruptedException {
    onResponses(
        List.of(etcd.callOnce(what, asOwner(operations)).orElseThrow(OwnershipLostException::new)));
  }

  private TxnRequest asOwner(List<RequestOp> operations) {
    return TxnRequest.newBuilder().addAllCompare(conditions()).addAllSuccess(operations).build();
  }

  private List<TxnResponse> onResponses(List<TxnResponse> responses) throws InterruptedException {
    if (!responses.stream().allMatch(TxnResponse::getSucceeded)) {
      throw new OwnershipLostException();
    }
    if (audit != null) {
      audit.onCommitted(responses);
    }
    return responses;
  }

  /** Reports all later transactions to an audit, or to none if it is null. */
  void reportTo(WriteAudit next) {
    audit = next;
  }

  /** Returns the revision that has created the owner's key. */
  long acquiredAt() {
    return acquiredAt;
  }

  /** Gives up the ownership. If etcd does not answer, it ends when the lease expires. */
  @Override
  public void close() {
    etcd.close();
    if (renewal != null) {
      renewal.close();
    }
  }
}
