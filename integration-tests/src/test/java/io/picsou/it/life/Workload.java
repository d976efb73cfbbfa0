package io.picsou.it.life;

import com.google.common.collect.Maps;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.etcd.client.EtcdClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Generates puts, transactions, deletions and leases. Every put has a new value or lease. Not
 * thread-safe.
 */
final class Workload {
  /** The keys of short leases, which expire. They are not part of a {@link State}. */
  static final String SESSIONS = "/session/";

  private static final int KEYS = 100;
  private static final long LONG_TTL = 100_000;

  /**
   * A write that has no further effect if it is repeated, or arrives after later ones.
   *
   * @param request returns the cluster's revision
   * @param revoked the key and the TTL of the lease that the write revokes, if any
   */
  record Write(State result, ToLongFunction<EtcdClient> request, Map<String, Long> revoked) {
    Write(State result, ToLongFunction<EtcdClient> request) {
      this(result, request, Map.of());
    }
  }

  private final SplittableRandom random;
  private long position;

  Workload(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns the next write. The client grants or looks up the lease that it needs. */
  Write next(State state, EtcdClient etcd) {
    String key = key(random.nextInt(KEYS));
    String value = "v" + ++position;
    return switch (random.nextInt(20)) {
      case 0 -> session(state, etcd.grant(random.nextInt(3, 12)));
      case 1 -> delete(state, random.nextInt(4) == 0 ? key.substring(0, key.length() - 1) : key);
      case 2, 3, 4 ->
          state.ttls().containsKey(key)
              ? revoke(state, key, etcd.get(key).getLease())
              : delete(state, key);
      case 5 ->
          put(state, List.of(key), state.values().getOrDefault(key, value), etcd.grant(ttl()));
      case 6, 7, 8 -> put(state, List.of(key), value, etcd.grant(ttl()));
      case 9, 10 ->
          put(state, random.ints(4, 0, KEYS).distinct().mapToObj(Workload::key).toList(), value, 0);
      case 11, 12, 13 -> put(state, List.of(key(random.nextInt(3))), value, 0);
      default -> put(state, List.of(key), value, 0);
    };
  }

  private static String key(int number) {
    return State.PREFIX + (KEYS + number);
  }

  /** Each lease has another TTL, which identifies it after a promotion. */
  private long ttl() {
    return LONG_TTL + position;
  }

  private Write put(State state, List<String> keys, String value, long lease) {
    Map<String, String> values = new HashMap<>(state.values());
    Map<String, Long> ttls = new HashMap<>(state.ttls());
    List<RequestOp> operations = new ArrayList<>();
    for (String key : keys) {
      operations.add(EtcdClient.putOp(key, value, lease));
      values.put(key, value);
      ttls.remove(key);
      if (lease != 0) {
        ttls.put(key, ttl());
      }
    }
    operations.add(EtcdClient.putOp(State.POSITION, Long.toString(position)));
    values.put(State.POSITION, Long.toString(position));
    return new Write(new State(values, ttls), onlyAt(state, operations));
  }

  private static Write delete(State state, String prefix) {
    DeleteRangeRequest.Builder range =
        DeleteRangeRequest.newBuilder()
            .setKey(EtcdClient.bytes(prefix))
            .setRangeEnd(EtcdClient.bytes(prefix + "~"));
    RequestOp operation = RequestOp.newBuilder().setRequestDeleteRange(range).build();
    return new Write(without(state, prefix), onlyAt(state, List.of(operation)));
  }

  private static Write revoke(State state, String key, long lease) {
    return new Write(
        without(state, key),
        unlessLeaseHasEnded(etcd -> etcd.revoke(lease)),
        Map.of(key, state.ttls().get(key)));
  }

  private Write session(State state, long lease) {
    String key = SESSIONS + position;
    return new Write(state, unlessLeaseHasEnded(etcd -> etcd.put(key, "held", lease)));
  }

  private static State without(State state, String prefix) {
    return new State(
        Maps.filterKeys(state.values(), key -> !key.startsWith(prefix)),
        Maps.filterKeys(state.ttls(), key -> !key.startsWith(prefix)));
  }

  private static ToLongFunction<EtcdClient> onlyAt(State state, List<RequestOp> operations) {
    Compare.Builder guard = Compare.newBuilder().setKey(EtcdClient.bytes(State.POSITION));
    if (state.position() == 0) {
      guard.setTarget(Compare.CompareTarget.VERSION).setVersion(0);
    } else {
      guard
          .setTarget(Compare.CompareTarget.VALUE)
          .setValue(EtcdClient.bytes(Long.toString(state.position())));
    }
    TxnRequest request =
        TxnRequest.newBuilder().addCompare(guard).addAllSuccess(operations).build();
    return etcd -> etcd.member().kv().txn(request).getHeader().getRevision();
  }

  private static ToLongFunction<EtcdClient> unlessLeaseHasEnded(Consumer<EtcdClient> request) {
    return etcd -> {
      try {
        request.accept(etcd);
      } catch (RuntimeException e) {
        if (Status.fromThrowable(e).getCode() != Status.Code.NOT_FOUND) {
          throw e;
        }
      }
      return etcd.revision();
    };
  }
}
