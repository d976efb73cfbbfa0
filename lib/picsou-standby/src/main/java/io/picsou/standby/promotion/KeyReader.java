package io.picsou.standby.promotion;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Reads keys by name, many in one request. A range would also return the keys between them.
 *
 * <p>Each request is a transaction that also deletes a key that never exists. That creates no
 * revision, but makes it a write: etcd 3.5.0 to 3.5.6 crash when a read-only transaction is
 * cancelled. Not thread-safe.
 */
final class KeyReader {
  private static final int IN_FLIGHT = 4;

  private static final int RESPONSE_BYTES = 512 << 10;

  /** A larger response with several keys is rejected, which bounds the memory. */
  private static final int MAX_RESPONSE_BYTES = 4 << 20;

  private static final int MAX_KEYS_PER_REQUEST = 128;
  private static final int OPERATION_BYTES = 16;
  private static final String READING = "reading leased keys";

  private final KvClient etcd;
  private final RequestLimits limits;

  /** This adapts to the size of the last response. */
  private int keysPerRequest = 4;

  KeyReader(KvClient etcd, RequestLimits limits) {
    this.etcd = etcd;
    this.limits = limits;
  }

  /** Passes on each item with its key, in order. A key that does not exist has version 0. */
  <T> void read(List<T> items, Function<T, ByteString> name, BiConsumer<T, KeyValue> consumer)
      throws InterruptedException {
    int done = 0;
    // Requests stay below a lowered ceiling until they have passed the keys of a rejected one.
    int ceiling = MAX_KEYS_PER_REQUEST;
    int rejectedUpTo = 0;
    while (done < items.size()) {
      List<TxnRequest> requests =
          requests(Lists.transform(items.subList(done, items.size()), name::apply));
      List<TxnResponse> responses =
          keysPerRequest == 1
              ? etcd.calls(READING, requests)
              : etcd.callsUnlessTooLarge(READING, requests, MAX_RESPONSE_BYTES);
      int sent = keysPerRequest;
      for (TxnResponse response : responses) {
        if (response == null) {
          ceiling = Math.max(1, sent / 8);
          keysPerRequest = ceiling;
          rejectedUpTo = done + sent;
          break;
        }
        int keys = response.getResponsesCount() - 1;
        for (int i = 0; i < keys; i++) {
          consumer.accept(
              items.get(done++), Requests.firstKey(response.getResponses(i).getResponseRange()));
        }
        long fitting = (long) RESPONSE_BYTES * keys / response.getSerializedSize();
        int limit = Math.min(2 * sent, done < rejectedUpTo ? ceiling : MAX_KEYS_PER_REQUEST);
        keysPerRequest = (int) Math.max(1, Math.min(fitting, limit));
      }
    }
  }

  /** Returns the requests for the first of some keys. */
  private List<TxnRequest> requests(List<ByteString> keys) {
    List<TxnRequest> requests = new ArrayList<>();
    int from = 0;
    while (from < keys.size() && requests.size() < IN_FLIGHT) {
      List<ByteString> next = keys.subList(from, Math.min(keys.size(), from + keysPerRequest));
      TxnRequest.Builder request = TxnRequest.newBuilder();
      for (ByteString key : limits.batches(next, each -> each.size() + OPERATION_BYTES).get(0)) {
        request.addSuccess(
            RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
        from++;
      }
      requests.add(request.addSuccess(limits.writeWithoutEffect()).build());
    }
    return requests;
  }
}
