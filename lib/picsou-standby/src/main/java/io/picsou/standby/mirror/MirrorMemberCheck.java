package io.picsou.standby.mirror;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * Finds keys in which the members of a cluster differ, by reading each page of a scan from all of
 * them. A member answers from its own database, and unlike etcd's hashes, that needs no further
 * permission. Not thread-safe.
 */
final class MirrorMemberCheck implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final EtcdConfig config;
  private final MirrorContext context;
  private final Map<String, KvClient> members = new LinkedHashMap<>();
  private final Map<String, Long> ids = new HashMap<>();
  private final Set<String> notes = new LinkedHashSet<>();

  MirrorMemberCheck(EtcdConfig config, MirrorContext context) {
    this.config = config;
    this.context = context;
    for (int i = 0; i < config.endpoints().size(); i++) {
      members.put(config.endpoints().get(i), new KvClient(config.member(i), TIMEOUT));
    }
  }

  /** Returns the keys that another member has differently. The request must name a revision. */
  Set<ByteString> compare(RangeRequest request, RangeResponse page) throws InterruptedException {
    RangeRequest.Builder same = request.toBuilder().setLimit(page.getKvsCount() + 1L);
    if (page.getMore()) {
      same.setRangeEnd(KeyInterval.after(lastKey(page)));
    }
    long reference = page.getHeader().getMemberId();
    if (config.endpoints().size() == 1) {
      ids.put(config.endpoints().get(0), reference);
    }
    Set<ByteString> differing = new HashSet<>();
    for (String endpoint : List.copyOf(members.keySet())) {
      RangeResponse other =
          Objects.equals(ids.get(endpoint), reference) ? null : read(endpoint, same.build());
      if (other != null && !other.getKvsList().equals(page.getKvsList())) {
        Sets.symmetricDifference(Set.copyOf(page.getKvsList()), Set.copyOf(other.getKvsList()))
            .stream()
            .map(KeyValue::getKey)
            .filter(key -> !other.getMore() || KeyInterval.ORDER.compare(key, lastKey(other)) <= 0)
            .forEach(differing::add);
        notes.add(
            String.format(
                Locale.ROOT,
                "The target's members %x and %x (%s) have different data. Replace the damaged one.",
                reference,
                ids.get(endpoint),
                endpoint));
      }
    }
    return differing;
  }

  private static ByteString lastKey(RangeResponse page) {
    return page.getKvs(page.getKvsCount() - 1).getKey();
  }

  /** Returns null, and leaves out the member from then on, if it does not answer. */
  private RangeResponse read(String endpoint, RangeRequest request) throws InterruptedException {
    while (true) {
      try {
        RangeResponse response = members.get(endpoint).range("reading keys", request);
        ids.put(endpoint, response.getHeader().getMemberId());
        return response;
      } catch (UnansweredException e) {
        context.checkStopped(); // The request is still within its deadline.
      } catch (HistoryUnavailableException e) {
        // After a linearizable read has begun, a healthy member has every revision of its peers.
        if (e.getMessage().contains("future revision")) {
          throw new RsmException(
              "The target's member %s lacks revision %s, which another member has. Replace the damaged one."
                  .formatted(endpoint, request.getRevision()),
              false,
              e);
        }
        throw e;
      } catch (RsmException e) {
        notes.add(
            "Not checked: the target's member %s, which does not answer (%s)."
                .formatted(endpoint, Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        members.remove(endpoint).close();
        ids.remove(endpoint);
        return null;
      }
    }
  }

  /** Returns sentences about the members that differ, or that were not compared. */
  List<String> notes() throws InterruptedException {
    int unlisted =
        countMembers()
            - Set.copyOf(ids.values()).size()
            - (config.endpoints().size() - members.size());
    if (unlisted > 0) {
      notes.add(
          "Not checked: %s of the target's members, because the endpoints do not name them."
              .formatted(unlisted));
    }
    return List.copyOf(notes);
  }

  private int countMembers() throws InterruptedException {
    try (EtcdMember member =
        new EtcdMember(config, Iterables.getFirst(members.keySet(), config.endpoints().get(0)))) {
      return member
          .clusterAsync()
          .memberList(MemberListRequest.getDefaultInstance())
          .get()
          .getMembersCount();
    } catch (ExecutionException e) {
      notes.add(
          "Not checked: whether the target has further members, because it did not list them.");
      return 0;
    }
  }

  @Override
  public void close() {
    members.values().forEach(KvClient::close);
  }
}
