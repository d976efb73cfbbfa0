package io.picsou.it.golden;

import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.keys.KeyInterval;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the values that are written to Picsou's keys in a new cluster, also temporary ones. Of
 * those that differ only in their numbers, it keeps the last.
 */
final class StoredKeyWatch implements StreamObserver<WatchResponse> {
  private static final String LAST_KEY = "picsou/end-of-recording";

  private final EtcdClient etcd;
  private final Map<String, String> linesByShape = new LinkedHashMap<>();
  private volatile boolean complete;

  private StoredKeyWatch(EtcdClient etcd) {
    this.etcd = etcd;
  }

  static StoredKeyWatch start(EtcdClient etcd) {
    KeyInterval keys = KeyInterval.ofPrefix(EtcdClient.bytes("picsou/"));
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(keys.requestKey())
            .setRangeEnd(keys.requestEnd())
            .setStartRevision(1);
    StoredKeyWatch watch = new StoredKeyWatch(etcd);
    etcd.member()
        .watch()
        .watch(watch)
        .onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    return watch;
  }

  /** Returns a line for each value, with the key and the value separated by a tab. */
  List<String> lines() {
    etcd.put(LAST_KEY, "");
    await("the watch has delivered all changes").until(() -> complete);
    return List.copyOf(linesByShape.values());
  }

  @Override
  public void onNext(WatchResponse response) {
    for (Event event : response.getEventsList()) {
      KeyValue stored = event.getKv();
      String key = stored.getKey().toStringUtf8();
      if (key.equals(LAST_KEY)) {
        complete = true;
      } else if (event.getType() == Event.EventType.PUT) {
        String line = key + "\t" + stored.getValue().toStringUtf8();
        linesByShape.put(line.replaceAll("[0-9a-f]*[0-9][0-9a-f]*", "0"), line);
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    // The recording never completes, so that lines() fails.
  }

  @Override
  public void onCompleted() {
    // The same as after an error.
  }
}
