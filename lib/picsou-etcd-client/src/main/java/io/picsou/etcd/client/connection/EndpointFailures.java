package io.picsou.etcd.client.connection;

import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The last failure of one request or watch at each endpoint. A rejection by etcd holds for the
 * whole cluster, but each endpoint may have a proxy of its own, so a rejection by a proxy holds
 * only there. Not thread-safe.
 */
public final class EndpointFailures {
  private final int endpoints;
  private final Map<Integer, Status> failures = new HashMap<>();

  public EndpointFailures(int endpoints) {
    this.endpoints = endpoints;
  }

  /** Records a failure at the endpoint with an index. */
  public void add(int endpoint, Status failure) {
    failures.put(endpoint, failure);
  }

  /** Returns the last failure at an endpoint, or null. */
  Status at(int endpoint) {
    return failures.get(endpoint);
  }

  /** Returns whether a proxy has refused permanently at every endpoint. */
  public boolean areAllRefusals() {
    return failures.size() == endpoints
        && failures.values().stream().allMatch(EtcdErrors::isRefusedByProxy);
  }

  /**
   * Returns an endpoint that has refused the request for its size, if all others have failed too.
   * The caller can then split the request, instead of waiting for a member that is down.
   */
  Optional<Integer> tooLargeAt() {
    return failures.keySet().stream()
        .filter(each -> failures.size() == endpoints && EtcdErrors.exceedsLimit(at(each)))
        .findFirst();
  }

  /** Forgets all failures, because an endpoint has answered or the request has ended. */
  public void clear() {
    failures.clear();
  }
}
