package io.picsou.etcd.replication.drain;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.SinkKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A command's request for the {@link DrainReport}s of a sink. Not thread-safe.
 *
 * <p>A task writes a report only while the request that it answers is the current one. Any report
 * that is newer than this request therefore answers it or a later one, and both kinds are valid.
 */
public final class DrainRequest {
  private static final long UNSENT = Long.MAX_VALUE;

  private final EtcdCaller standby;
  private final SinkKeys keys;
  private final String topic;
  private final int partitions;

  private ByteString value;
  private long revision = UNSENT;

  /**
   * Prepares the request without contacting etcd.
   *
   * @param topic the sink's {@code topic.link.id}, or else its topic. A frozen task of an earlier
   *     topic must not answer when it wakes up
   */
  public DrainRequest(EtcdCaller standby, SinkKeys keys, String topic, int partitions) {
    this.standby = standby;
    this.keys = keys;
    this.topic = topic;
    this.partitions = partitions;
  }

  /** Returns how each request for a topic begins. A random ID follows. */
  static ByteString prefix(String topic) {
    return new FieldWriter().text("topic", topic.strip()).text("id", "").value();
  }

  /** Asks the tasks, which makes their earlier reports obsolete. */
  public void send() throws InterruptedException {
    value = prefix(topic).concat(ByteString.copyFromUtf8(UUID.randomUUID().toString()));
    TxnRequest put = Requests.txn(List.of(Requests.put(keys.drainRequest(), value)));
    revision = standby.call("requesting a drain", put).getHeader().getRevision();
  }

  /**
   * Returns the valid reports by partition. It first sends the request if there is none in etcd.
   */
  public Map<Integer, DrainReport> reports() throws InterruptedException {
    if (revision == UNSENT || !get(keys.drainRequest()).getValue().startsWith(prefix(topic))) {
      send();
    }
    Map<Integer, DrainReport> reports = new TreeMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      KeyValue stored = get(keys.drainReport(partition));
      Optional<DrainReport> report = DrainReport.parse(stored.getValue());
      if (stored.getModRevision() > revision && report.isPresent()) {
        reports.put(partition, report.get());
      }
    }
    return reports;
  }

  /** Deletes the request and its reports, unless another command has asked since. */
  public void withdraw() throws InterruptedException {
    if (revision == UNSENT) {
      return;
    }
    revision = UNSENT;
    TxnRequest.Builder deletion =
        TxnRequest.newBuilder()
            .addCompare(Requests.value(keys.drainRequest(), Compare.CompareResult.EQUAL, value))
            .addSuccess(Requests.delete(keys.drainRequest()));
    for (int partition = 0; partition < partitions; partition++) {
      deletion.addSuccess(Requests.delete(keys.drainReport(partition)));
    }
    standby.call("ending the drain", deletion.build());
  }

  private KeyValue get(ByteString key) throws InterruptedException {
    return standby.get("reading the state of the drain", key, 0);
  }
}
