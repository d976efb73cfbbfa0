package io.picsou.etcd.replication.drain;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.readiness.PeriodicRequest;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.SinkKeys;
import java.time.Duration;

/**
 * Polls the standby for a {@link DrainRequest}, and stores the reports of one partition. It writes
 * nothing unless it is asked, and never blocks the task. Thread-safe.
 */
public final class DrainResponder implements AutoCloseable {
  /** The sink's setting that enables reports. Plugins that cannot report do not define it. */
  public static final String SETTING = "etcd.drain.reports";

  /**
   * A command usually repeats its request within this time, and clients then wait for the answer.
   */
  private static final Duration ALERT_TIME = Duration.ofSeconds(15);

  private record Answer(String request, DrainReport report) {}

  private final SinkKeys keys;
  private final ByteString requestPrefix;
  private final int partition;
  private final PeriodicRequest poller;

  private volatile String request = "";
  private volatile Answer latest = new Answer("", DrainReport.READING);

  /** The last answer that etcd has accepted, or null. Only the poller's thread uses it. */
  private Answer stored;

  /**
   * Starts polling.
   *
   * @param topic the sink's {@code topic.link.id}, or else its topic
   */
  public DrainResponder(EtcdConfig standby, String log, String topic, int partition) {
    this.keys = new SinkKeys(standby.appliedPrefix(), log);
    this.requestPrefix = DrainRequest.prefix(topic);
    this.partition = partition;
    this.poller =
        PeriodicRequest.start(
            standby, "picsou-drain", "A failover cannot verify its drain", this::exchange);
  }

  /** Returns a text that identifies the current request. It is empty if there is none. */
  public String request() {
    return request;
  }

  /** Looks for further requests more often for a while. Call it for each new request. */
  public void alert() {
    poller.speedUpFor(ALERT_TIME);
    poller.runSoon();
  }

  /** Whether the task should look at {@link #request} more often too. */
  public boolean isAlert() {
    return poller.isFast();
  }

  /** Stores a report soon, unless its request has been replaced by then. */
  public void report(String answered, DrainReport report) {
    Answer answer = new Answer(answered, report);
    if (!answer.equals(latest)) {
      latest = answer;
      poller.runSoon();
    }
  }

  private void exchange(KvClient etcd) throws InterruptedException {
    KeyValue current = etcd.get("reading the drain request", keys.drainRequest(), 0);
    if (!current.getValue().startsWith(requestPrefix)) {
      request = "";
      return;
    }
    // A retry of the command writes the same value again, which then needs a newer report.
    request = current.getModRevision() + " " + current.getValue().toStringUtf8();
    Answer answer = latest;
    if (!answer.request().equals(request)) {
      answer = new Answer(request, DrainReport.READING);
    }
    if (!answer.equals(stored)) {
      TxnRequest.Builder put =
          TxnRequest.newBuilder()
              .addCompare(Requests.writtenAt(keys.drainRequest(), current.getModRevision()))
              .addSuccess(Requests.put(keys.drainReport(partition), answer.report().value()));
      if (answer.report().equals(DrainReport.READING)) {
        // This must not replace the proof of a task that has had the partition before.
        put.addCompare(
            Requests.notWrittenAfter(keys.drainReport(partition), current.getModRevision()));
      }
      etcd.call("reporting on the drain", put.build());
      stored = answer;
    }
  }

  @Override
  public void close() {
    poller.close();
  }
}
