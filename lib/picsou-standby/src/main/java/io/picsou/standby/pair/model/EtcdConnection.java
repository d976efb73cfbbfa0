package io.picsou.standby.pair.model;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.Liveness;
import io.picsou.standby.failover.Probes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command's connection to the etcd cluster of one side. It begins with a member that answers. If
 * none does, each request fails at once. So the command waits for the cluster only one time, and no
 * step runs without what an earlier one has failed to read. Not thread-safe.
 */
public final class EtcdConnection implements EtcdCaller, AutoCloseable {
  private final PairSide side;
  private final Duration timeout;
  private final ProgressOutput out;
  private final List<KvClient> members = new ArrayList<>();
  private final FirstContact.Answers<KvClient> contact;
  private Duration contactTimeout;
  private volatile boolean isProbing = true;
  private volatile String lastFailure = "no response";

  /** These are null until the members have answered or timed out. */
  private ClusterAccess ordered;

  private EtcdConfig config;

  private KvClient client;

  /** Why no member has answered, or null. */
  private String outage;

  /**
   * Contacts all members, and does not wait for them.
   *
   * @param isLost whether the operator has declared the side lost, so that it gets no extra time
   * @param timeout how long a request may take if the cluster accepts connections
   */
  public EtcdConnection(
      PairSide side, boolean isLost, Duration timeout, FirstContact round, ProgressOutput out) {
    this.timeout = isLost ? Duration.ZERO : timeout;
    this.side = side;
    this.out = out;
    EtcdConfig listed = side.etcd().config();
    for (int i = 0; i < listed.endpoints().size(); i++) {
      members.add(new KvClient(listed.member(i), FirstContact.SHORT_TIMEOUT.dividedBy(2)));
    }
    contactTimeout = isLost ? FirstContact.LOST_TIMEOUT : FirstContact.LONG_TIMEOUT;
    contact = round.ask(members, this::probe, !isLost, () -> contactTimeout);
  }

  /** A refusal is an answer too. The command's own requests will report it. */
  private String probe(KvClient member) throws InterruptedException {
    try (member) {
      while (isProbing) {
        try {
          Probes.clusterId(member);
          return "";
        } catch (RsmException e) {
          if (!e.retriable()) {
            return "";
          }
          if (e.getCause() != null) {
            lastFailure = EtcdErrors.reason(e);
          }
        }
      }
      return lastFailure;
    }
  }

  /**
   * Returns the side's settings, with a member that answers in the first place. A command opens
   * many clients, and each would otherwise wait for a silent one.
   */
  public EtcdConfig config() throws InterruptedException {
    if (config == null) {
      ClusterAccess end = side.etcd();
      List<String> endpoints =
          new ArrayList<>(PairSide.items(end.settings().get(EtcdConfig.ENDPOINTS)));
      try (ProgressOutput.Waiting wait = out.beginWait()) {
        wait.set("etcd of %s to answer".formatted(side.name()));
        Optional<KvClient> answering = awaitMember();
        isProbing = false;
        if (answering.isPresent()) {
          Collections.rotate(endpoints, -members.indexOf(answering.get()));
        } else {
          outage = lastFailure;
        }
      }
      Map<String, String> settings = new HashMap<>(end.settings());
      settings.put(EtcdConfig.ENDPOINTS, String.join(",", endpoints));
      ordered = new ClusterAccess(settings, end.names());
      config = ordered.config();
      client = new KvClient(config, FirstContact.LONG_TIMEOUT, timeout);
    }
    return config;
  }

  /** A cluster that accepts connections may be starting, or electing a leader. */
  private Optional<KvClient> awaitMember() throws InterruptedException {
    Optional<KvClient> answering = contact.firstAnswering();
    if (answering.isEmpty()
        && timeout.compareTo(contactTimeout) > 0
        && Liveness.acceptsConnections(side.etcd().addresses())) {
      contactTimeout = timeout;
      return contact.firstAnswering();
    }
    return answering;
  }

  /** Fails all later requests, because the command lacks the answer to an earlier one. */
  public void recordOutage(RsmException cause) {
    if (outage == null) {
      outage = EtcdErrors.reason(cause);
    }
  }

  /** Returns the unparsed form of {@link #config}. */
  public ClusterAccess end() throws InterruptedException {
    config();
    return ordered;
  }

  /**
   * Returns the client, which the caller must not close.
   *
   * @throws RsmException retriable, if no member has answered
   */
  public KvClient client() throws InterruptedException {
    config();
    if (outage != null) {
      throw new RsmException("etcd %s: %s".formatted(this, outage), true, new IOException(outage));
    }
    return client;
  }

  @Override
  public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
    return client().call(what, request);
  }

  @Override
  public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
    return client().range(what, request);
  }

  @Override
  public boolean repeated() {
    return client != null && client.repeated();
  }

  @Override
  public void close() {
    isProbing = false;
    if (client != null) {
      client.close();
    }
  }

  @Override
  public String toString() {
    return side.etcd().addresses().toString();
  }
}
