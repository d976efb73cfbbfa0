package io.picsou.etcd.replication;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Serves the reads, conditional puts and watches of real classes from a {@link ModelSource}. */
record ModelClient(ModelSource cluster) implements EtcdCaller, RevisionWatch {
  @Override
  public TxnResponse call(String what, TxnRequest request) {
    boolean holds =
        request.getCompareList().stream()
            .allMatch(each -> current(each.getKey()).getModRevision() == each.getModRevision());
    if (holds) {
      Map<ByteString, ByteString> changes = new LinkedHashMap<>();
      for (RequestOp each : request.getSuccessList()) {
        if (each.hasRequestPut()) {
          changes.put(each.getRequestPut().getKey(), each.getRequestPut().getValue());
        } else {
          changes.put(each.getRequestDeleteRange().getKey(), null);
        }
      }
      cluster.write(changes);
    }
    return TxnResponse.newBuilder().setSucceeded(holds).build();
  }

  KeyValue current(ByteString key) {
    return Objects.requireNonNullElse(cluster.get(key), KeyValue.getDefaultInstance());
  }

  @Override
  public RangeResponse range(String what, RangeRequest request) {
    long revision = request.getRevision() == 0 ? cluster.revision() : request.getRevision();
    requireReadable(revision);
    ByteString end =
        request.getRangeEnd().equals(ByteString.copyFrom(new byte[1]))
            ? ByteString.EMPTY
            : request.getRangeEnd();
    List<KeyValue> found =
        request.getRangeEnd().isEmpty()
            ? Stream.ofNullable(cluster.get(request.getKey(), revision)).toList()
            : cluster.range(new KeyInterval(request.getKey(), end));
    return RangeResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(cluster.revision()))
        .addAllKvs(found)
        .setCount(found.size())
        .build();
  }

  private void requireReadable(long revision) {
    if (revision < cluster.compacted() || revision > cluster.revision()) {
      throw new HistoryUnavailableException("gone", "gone");
    }
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout) {
    requireReadable(last.revision());
    return last.revision() == cluster.revision() ? null : cluster.watch(last.revision() + 1);
  }

  @Override
  public boolean repeated() {
    return false;
  }

  @Override
  public LastRevision joinedAt() {
    return null;
  }

  @Override
  public void close() {}
}
