package io.picsou.etcd.client.connection;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.etcd.client.EtcdConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds endpoints that should be one etcd cluster, but serve requests as different ones. Stateless.
 */
public final class ClusterSplit {
  /**
   * Only a cluster whose majority is silent takes this long. A JVM that has just started needs
   * seconds.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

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
   * @param grace how long the others may take once half of them have answered
   * @return a clause that names the endpoints of each cluster, and a sentence with the remedy
   */
  public static Optional<String> find(EtcdConfig config, Duration grace)
      throws InterruptedException {
    if (config.endpoints().size() == 1) {
      return Optional.empty();
    }
    Map<View, List<String>> clusters = new LinkedHashMap<>();
    askAll(config, grace)
        .forEach((endpoint, view) -> {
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

  private static Map<String, View> askAll(EtcdConfig config, Duration grace)
      throws InterruptedException {
    int count = config.endpoints().size();
    Map<String, View> views = new ConcurrentHashMap<>();
    Semaphore finished = new Semaphore(0);
    List<Thread> threads = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        EtcdConfig member = config.member(i);
        Thread thread = new Thread(() -> ask(member, views, finished), "picsou-member-probe");
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
      }
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      for (int i = 0; i < count; i++) {
        long wait = 2 * views.size() >= count ? grace.toNanos() : deadline - System.nanoTime();
        if (!finished.tryAcquire(wait, TimeUnit.NANOSECONDS)) {
          break;
        }
      }
      return new TreeMap<>(views);
    } finally {
      threads.forEach(Thread::interrupt);
    }
  }

  private static void ask(EtcdConfig member, Map<String, View> views, Semaphore finished) {
    RangeRequest read =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(member.appliedPrefix()))
            .setCountOnly(true)
            .build();
    try (EtcdMember etcd = new EtcdMember(member, member.endpoints().get(0))) {
      // After this linearizable read, the member's list is up to date.
      ResponseHeader header = etcd.kvAsync().range(read).get().getHeader();
      views.put(
          member.endpoints().get(0),
          new View(header.getClusterId(), header.getMemberId(), members(etcd)));
    } catch (ExecutionException | InterruptedException e) {
      // A member that serves no request cannot be mistaken for its cluster.
    } finally {
      finished.release();
    }
  }

  private static List<Long> members(EtcdMember etcd) throws InterruptedException {
    try {
      // A proxy may list itself instead of the members, without an ID.
      return etcd
          .clusterAsync()
          .memberList(MemberListRequest.getDefaultInstance())
          .get()
          .getMembersList()
          .stream()
          .map(Member::getID)
          .filter(id -> id != 0)
          .toList();
    } catch (ExecutionException e) {
      return List.of();
    }
  }
}
