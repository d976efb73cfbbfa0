package io.picsou.etcd.client;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.keys.KeyInterval;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A small synchronous etcd client for tests, with strings as keys and values. */
public final class EtcdClient implements AutoCloseable {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final EtcdMember member;

  /** A client of one member. */
  public EtcdClient(String endpoint) {
    this(endpoint, Map.of());
  }

  /** Connects to one member with additional settings, such as a user. */
  public EtcdClient(String endpoint, Map<String, String> settings) {
    member = EtcdCluster.connect(endpoint, settings);
  }

  public EtcdMember member() {
    return member;
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** An operation for {@link #txn}. */
  public static RequestOp putOp(String key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
        .build();
  }

  /** An operation for {@link #txn} that puts a key with a lease. */
  public static RequestOp putOp(String key, String value, long lease) {
    RequestOp.Builder put = putOp(key, value).toBuilder();
    put.getRequestPutBuilder().setLease(lease);
    return put.build();
  }

  /**
   * Repeats a read that an election has aborted or delayed, which may happen at any time under
   * load.
   */
  private RangeResponse range(RangeRequest request) {
    for (int retries = 3; retries > 0; retries--) {
      try {
        return member.kv().range(request);
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED
            && !e.getMessage().contains("leader changed")
            && !e.getMessage().contains("request timed out")) {
          throw e;
        }
      }
    }
    return member.kv().range(request);
  }

  /** Reads one key; its version is 0 if it is absent. */
  public KeyValue get(String key) {
    RangeResponse response = range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    return response.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : response.getKvs(0);
  }

  /** Returns the granted TTL of a lease in seconds, or 0 if it has expired. */
  public long grantedTtl(long lease) {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    return Futures.getUnchecked(member.leaseAsync().leaseTimeToLive(request)).getGrantedTTL();
  }

  /** An operation for {@link #txn}. */
  public static RequestOp deleteOp(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  /** Puts a key and returns the cluster's revision. */
  public long put(String key, String value) {
    return member
        .kv()
        .put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
        .getHeader()
        .getRevision();
  }

  /** Grants a lease, and returns its ID. */
  public long grant(long seconds) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    return Futures.getUnchecked(member.leaseAsync().leaseGrant(request)).getID();
  }

  /**
   * Writes keys concurrently, each with a new lease, as locks and sessions do. Returns the highest
   * revision.
   */
  public long putWithNewLeases(List<String> keys, long seconds) {
    List<ListenableFuture<PutResponse>> puts =
        keys.stream().map(key -> putWithNewLease(key, seconds)).toList();
    return Futures.getUnchecked(Futures.allAsList(puts)).stream()
        .mapToLong(each -> each.getHeader().getRevision())
        .max()
        .orElseThrow();
  }

  private ListenableFuture<PutResponse> putWithNewLease(String key, long seconds) {
    return Futures.transformAsync(
        member.leaseAsync().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()),
        lease -> member.kvAsync().put(putOp(key, "held", lease.getID()).getRequestPut()),
        MoreExecutors.directExecutor());
  }

  /** Renews a lease. Returns false if it has expired. */
  public boolean renew(long lease) {
    return Futures.getUnchecked(member.keepAlive(lease));
  }

  /** Returns whether a lease exists and has not expired. */
  public boolean isAlive(long lease) {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    return Futures.getUnchecked(member.leaseAsync().leaseTimeToLive(request)).getTTL() > 0;
  }

  /** Revokes a live lease, which deletes its keys. */
  public void revoke(long lease) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    Futures.getUnchecked(member.leaseAsync().leaseRevoke(request));
  }

  /** Puts a key with a lease. */
  public void put(String key, String value, long lease) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    member.kv().put(put.setLease(lease).build());
  }

  /** Deletes a key and returns the cluster's revision. */
  public long delete(String key) {
    return member
        .kv()
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build())
        .getHeader()
        .getRevision();
  }

  /** Deletes all keys that begin with a prefix, at once, and returns the cluster's revision. */
  public long deletePrefix(String prefix) {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + Character.MAX_VALUE))
            .build();
    return member.kv().deleteRange(request).getHeader().getRevision();
  }

  /** Runs one transaction and returns the cluster's revision. */
  public long txn(List<RequestOp> operations) {
    return member
        .kv()
        .txn(TxnRequest.newBuilder().addAllSuccess(operations).build())
        .getHeader()
        .getRevision();
  }

  /** Compacts the history up to a revision, physically. */
  public void compact(long revision) {
    member
        .kv()
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** Returns the current revision of this member. */
  public long revision() {
    return member
        .kv()
        .range(RangeRequest.newBuilder().setKey(ALL).setSerializable(true).build())
        .getHeader()
        .getRevision();
  }

  /** How many keys begin with a prefix. */
  public long count(String prefix) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + Character.MAX_VALUE))
            .setCountOnly(true)
            .build();
    return range(request).getCount();
  }

  /**
   * Passes all events after a revision to the consumer, and returns the revision of the last one.
   */
  public long events(long after, Consumer<Event> consumer) {
    RangeRequest anyKey = RangeRequest.newBuilder().setKey(ALL).build();
    long last = range(anyKey).getHeader().getRevision();
    if (last > after) {
      PastEvents.read(member, after, last, consumer);
    }
    return last;
  }

  /** Every key and value, by key. */
  public Map<String, String> content() {
    Map<String, String> content = new TreeMap<>();
    read(kv -> content.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    return content;
  }

  /** The keys with a prefix, and their values. */
  public Map<String, String> content(String prefix) {
    Map<String, String> content = new TreeMap<>();
    range(KeyInterval.ofPrefix(bytes(prefix)).request().build())
        .getKvsList()
        .forEach(each -> content.put(each.getKey().toStringUtf8(), each.getValue().toStringUtf8()));
    return content;
  }

  /** Passes all keys to the consumer, and returns the revision at which they were read. */
  public long read(Consumer<KeyValue> consumer) {
    RangeRequest all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
    RangeResponse response = range(all);
    response.getKvsList().forEach(consumer);
    return response.getHeader().getRevision();
  }

  @Override
  public void close() {
    member.close();
  }
}
