package io.picsou.rsm.etcd;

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
import io.picsou.rsm.etcd.internal.client.EtcdErrors;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lease requests. A lease without keys shows that a process is alive, and creates no revision. Not
 * thread-safe, but for {@link #close}.
 */
public final class EtcdLease implements AutoCloseable {
  private final EtcdRequests requests;

  /**
   * Prepares connections to all members that the settings name.
   *
   * @param patience how long one call waits for an answer
   */
  public EtcdLease(EtcdConfig config, Duration patience) {
    this(new EtcdRequests(config, patience));
  }

  /** Uses connections that are there already. */
  public EtcdLease(EtcdRequests requests) {
    this.requests = requests;
  }

  /** Creates a lease and returns its id. */
  public long grant(Duration ttl) throws InterruptedException {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
    return requests
        .call("creating a lease", request, member -> member.leaseAsync().leaseGrant(request))
        .getID();
  }

  /** Creates leases with given IDs and TTLs in seconds, all at once. Existing ones stay. */
  public void grant(Map<Long, Long> ttls) throws InterruptedException {
    List<LeaseGrantRequest> grants =
        ttls.entrySet().stream()
            .map(
                each ->
                    LeaseGrantRequest.newBuilder()
                        .setID(each.getKey())
                        .setTTL(each.getValue())
                        .build())
            .toList();
    requests.callAll("granting leases", grants, EtcdLease::grantUnlessPresent);
  }

  private static ListenableFuture<LeaseGrantResponse> grantUnlessPresent(
      EtcdMember member, LeaseGrantRequest request) {
    return Futures.catching(
        member.leaseAsync().leaseGrant(request),
        StatusRuntimeException.class,
        failure -> {
          if (EtcdErrors.says(failure.getStatus(), "lease already exists")) {
            return LeaseGrantResponse.getDefaultInstance();
          }
          throw failure;
        },
        MoreExecutors.directExecutor());
  }

  /** The TTLs in seconds with which leases were granted, asked all at once; 0 if one has ended. */
  public Map<Long, Long> grantedTtls(List<Long> ids) throws InterruptedException {
    List<LeaseTimeToLiveRequest> questions =
        ids.stream().map(id -> LeaseTimeToLiveRequest.newBuilder().setID(id).build()).toList();
    List<LeaseTimeToLiveResponse> answers =
        requests.callAll(
            "reading the TTLs of leases",
            questions,
            (member, each) -> member.leaseAsync().leaseTimeToLive(each));
    Map<Long, Long> ttls = new LinkedHashMap<>();
    for (int i = 0; i < ids.size(); i++) {
      ttls.put(ids.get(i), answers.get(i).getGrantedTTL());
    }
    return ttls;
  }

  /** Renews a lease; false if it has ended. */
  public boolean renew(long id) throws InterruptedException {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    return requests.call("renewing a lease", request, member -> member.keepAlive(id)).getTTL() > 0;
  }

  /** Whether a lease has not ended. */
  public boolean lives(long id) throws InterruptedException {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    return requests
            .call(
                "reading a lease", request, member -> member.leaseAsync().leaseTimeToLive(request))
            .getTTL()
        > 0;
  }

  /** Ends a lease. */
  public void revoke(long id) throws InterruptedException {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    requests.call("ending a lease", request, member -> member.leaseAsync().leaseRevoke(request));
  }

  @Override
  public void close() {
    requests.close();
  }
}
