package io.picsou.etcd.client.connection;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends lease requests to a cluster. A lease without keys can show that a process is alive without
 * creating revisions. Not thread-safe, except for {@link #close}.
 */
public final class LeaseClient implements AutoCloseable {
  /** A stream for each renewal would cost more than the renewal itself. */
  private static final int RENEWAL_STREAMS = 32;

  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(2);

  private final KvClient requests;

  /**
   * Creates lazy connections to all members in the settings.
   *
   * @param timeout how long one call waits for a response
   */
  public LeaseClient(EtcdConfig config, Duration timeout) {
    this(new KvClient(config, timeout));
  }

  /** Uses existing connections, which {@link #close} closes. */
  public LeaseClient(KvClient requests) {
    this.requests = requests;
  }

  /** Creates a lease and returns its id. */
  public long grant(Duration ttl) throws InterruptedException {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
    return requests
        .call("creating a lease", request, member -> member.leaseAsync().leaseGrant(request))
        .getID();
  }

  /**
   * Creates leases concurrently, from their IDs and TTLs in seconds. Leases that already exist are
   * left unchanged.
   *
   * @return the IDs of the leases that this call has created
   */
  public Set<Long> grant(Map<Long, Long> ttls) throws InterruptedException {
    List<LeaseGrantRequest> grants =
        ttls.entrySet().stream()
            .map(each ->
                LeaseGrantRequest.newBuilder().setID(each.getKey()).setTTL(each.getValue()).build())
            .toList();
    return requests.callAll("granting leases", grants, LeaseClient::grantUnlessPresent).stream()
        .map(LeaseGrantResponse::getID)
        .filter(ttls::containsKey)
        .collect(Collectors.toSet());
  }

  private static ListenableFuture<LeaseGrantResponse> grantUnlessPresent(
      EtcdMember member, LeaseGrantRequest request) {
    return Futures.catching(
        member.leaseAsync().leaseGrant(request),
        StatusRuntimeException.class,
        failure -> {
          if (EtcdErrors.contains(failure.getStatus(), "lease already exists")) {
            return LeaseGrantResponse.getDefaultInstance();
          }
          throw failure;
        },
        MoreExecutors.directExecutor());
  }

  /**
   * Returns the granted TTL of each lease in seconds, or 0 if it has expired. The requests are sent
   * concurrently.
   */
  public Map<Long, Long> grantedTtls(List<Long> ids) throws InterruptedException {
    List<LeaseTimeToLiveResponse> responses = lookUp(ids);
    Map<Long, Long> ttls = new LinkedHashMap<>();
    for (int i = 0; i < ids.size(); i++) {
      ttls.put(ids.get(i), responses.get(i).getGrantedTTL());
    }
    return ttls;
  }

  /** Reads the granted and the remaining TTLs of leases concurrently, in the same order. */
  public List<LeaseTimeToLiveResponse> lookUp(List<Long> ids) throws InterruptedException {
    return requests.callAll(
        "reading the TTLs of leases",
        ids.stream().map(id -> LeaseTimeToLiveRequest.newBuilder().setID(id).build()).toList(),
        (member, each) -> member.leaseAsync().leaseTimeToLive(each));
  }

  /** Renews a lease. Returns false if it has expired. */
  public boolean renew(long id) throws InterruptedException {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    return requests.call("renewing a lease", request, member -> member.keepAlive(id));
  }

  /**
   * Renews distinct leases concurrently. Returns their TTLs in seconds, with 0 for a lease that
   * does not exist. It leaves out those that get no prompt response, because etcd answers for an
   * expired lease only when it has revoked it, which can take minutes.
   */
  public Map<Long, Long> renew(List<Long> ids) throws InterruptedException {
    Map<Long, Long> ttls = new HashMap<>();
    List<List<Long>> streams = Lists.partition(ids, 1 + ids.size() / RENEWAL_STREAMS);
    // A retry renews all leases again, because an earlier renewal may be older than their TTLs.
    requests
        .call(
            "renewing leases",
            streams,
            member ->
                new ConcurrentRequests<Map<Long, Long>>(streams.size())
                    .send(index -> member.keepAlive(streams.get(index), RENEWAL_TIMEOUT)))
        .forEach(ttls::putAll);
    return ttls;
  }

  /** Returns whether a lease exists and has not expired. */
  public boolean lives(long id) throws InterruptedException {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    return requests
            .call(
                "reading a lease", request, member -> member.leaseAsync().leaseTimeToLive(request))
            .getTTL()
        > 0;
  }

  /** Revokes a lease. */
  public void revoke(long id) throws InterruptedException {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    requests.call("ending a lease", request, member -> member.leaseAsync().leaseRevoke(request));
  }

  @Override
  public void close() {
    requests.close();
  }
}
