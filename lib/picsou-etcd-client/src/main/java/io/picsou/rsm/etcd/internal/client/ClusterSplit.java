package io.picsou.rsm.etcd.internal.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds endpoints that should be one etcd cluster, but serve requests as different ones. Stateless.
 */
public final class ClusterSplit {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** How long the other endpoints may take once a majority has answered. */
  private static final Duration GRACE = Duration.ofMillis(300);

  /**
   * The answer of a member that has a quorum.
   *
   * @param members the IDs in its member list, which is empty if the user may not read that
   */
  private record View(long cluster, long member, List<Long> members) {
    /** {@code --force-new-cluster} keeps the cluster ID, and removes the other members. */
    boolean excludes(View other) {
      return cluster != other.cluster
          || (!members.isEmpty() && other.member != 0 && !members.contains(other.member));
    }
  }

  private ClusterSplit() {}

  /**
   * Asks all endpoints at once. Those that do not answer in time are left out.
   *
   * @return a clause that names the endpoints of each cluster, and a sentence with the remedy
   */
  public static Optional<String> find(EtcdConfig config) throws InterruptedException {
    if (config.endpoints().size() == 1) {
      return Optional.empty();
    }
    Map<View, List<String>> clusters = new LinkedHashMap<>();
    askAll(config)
        .forEach(
            (endpoint, view) -> {
              View same =
                  clusters.keySet().stream()
                      .filter(each -> !each.excludes(view) && !view.excludes(each))
                      .findFirst()
                      .orElse(view);
              clusters.computeIfAbsent(same, each -> new ArrayList<>()).add(endpoint);
            });
    if (clusters.size() <= 1) {
      return Optional.empty();
    }
    String groups =
        clusters.values().stream().map(List::toString).collect(Collectors.joining(" and "));
    return Optional.of(
        groups
            + " belong to different etcd clusters. Stop the member that has left its cluster, or remove it from "
            + EtcdConfig.ENDPOINTS);
  }

  private static Map<String, View> askAll(EtcdConfig config) throws InterruptedException {
    int count = config.endpoints().size();
    Map<String, View> views = new ConcurrentHashMap<>();
    Semaphore finished = new Semaphore(0);
    List<Thread> threads = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        String endpoint = config.endpoints().get(i);
        KvClient etcd = new KvClient(config.member(i), TIMEOUT);
        Thread thread =
            new Thread(
                () -> {
                  ask(etcd, config).ifPresent(view -> views.put(endpoint, view));
                  finished.release();
                  etcd.close();
                },
                "picsou-member-probe");
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
      }
      int majority = count / 2 + 1;
      if (finished.tryAcquire(majority, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        var unused = finished.tryAcquire(count - majority, GRACE.toMillis(), TimeUnit.MILLISECONDS);
      }
      return new TreeMap<>(views);
    } finally {
      threads.forEach(Thread::interrupt);
    }
  }

  private static Optional<View> ask(KvClient etcd, EtcdConfig config) {
    RangeRequest read =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(config.appliedPrefix()))
            .setCountOnly(true)
            .build();
    try {
      // After this linearizable read, the member's list is up to date.
      ResponseHeader header = etcd.range("reading the cluster ID", read).getHeader();
      return Optional.of(new View(header.getClusterId(), header.getMemberId(), members(etcd)));
    } catch (RsmException | InterruptedException e) {
      return Optional.empty();
    }
  }

  private static List<Long> members(KvClient etcd) throws InterruptedException {
    MemberListRequest request = MemberListRequest.getDefaultInstance();
    try {
      // A proxy may list itself instead of the members, without an ID.
      return etcd
          .call("listing the members", request, member -> member.clusterAsync().memberList(request))
          .getMembersList()
          .stream()
          .map(Member::getID)
          .filter(id -> id != 0)
          .toList();
    } catch (RsmException e) {
      return List.of();
    }
  }
}
