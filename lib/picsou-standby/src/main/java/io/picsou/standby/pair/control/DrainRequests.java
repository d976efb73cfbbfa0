package io.picsou.standby.pair.control;

import io.picsou.common.Time;
import io.picsou.common.connect.RecordSettings;
import io.picsou.etcd.replication.drain.DrainRequest;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.Site;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.Map;

/**
 * Keeps the {@link DrainRequest} of a session. A failover sends it before it has planned anything,
 * which alerts the tasks while the command waits for the lost side. Only the answers to a later
 * request count. Not thread-safe.
 */
public final class DrainRequests {
  private final PairSession session;
  private final Time time;

  /** This is null while the session has no request. */
  private DrainRequest request;

  private String topic;

  /** The standby's checkpoint before an early request, or null. */
  private Sample sample;

  private record Sample(Site standby, long writtenAt, Duration takenAt) {}

  DrainRequests(PairSession session, Time time) {
    this.session = session;
    this.time = time;
  }

  /**
   * Asks the registered sink of a direction, if there is one.
   *
   * @param onBegin runs before any worker is asked, unless the standby is fenced already
   */
  void sendEarly(PairLink direction, Runnable onBegin) throws InterruptedException {
    try {
      Site standby = session.site(direction, direction.to());
      if (standby.isFenced()) {
        return;
      }
      onBegin.run();
      Sample before = new Sample(standby, standby.checkpointWrittenAt(), time.now());
      PairConnectors receiving = session.find(direction, direction.to());
      if (before.writtenAt() > 0 && receiving != null && receiving.found().size() == 2) {
        of(direction, receiving.found()).send();
        sample = before;
      }
    } catch (RsmException e) {
      // The plan meets the same fault, and explains it.
      request = null;
    }
  }

  /** Whether there was an early request, and the checkpoint has not moved since. */
  boolean isQuiet() throws InterruptedException {
    return sample != null && sample.standby().checkpointWrittenAt() == sample.writtenAt();
  }

  /** Like {@link #isQuiet}, but first waits until the early request is a whole quiet period old. */
  boolean staysQuiet() throws InterruptedException {
    if (sample != null) {
      time.sleep(sample.takenAt().plus(Replication.QUIET_PERIOD).minus(time.now()));
    }
    return isQuiet();
  }

  /** Returns the request for the sink among some registered connectors. It may be unsent. */
  DrainRequest of(PairLink link, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    if (!found.keySet().containsAll(link.rolesAt(link.to()))) {
      throw RsmException.fatal("Another command has removed the connectors. Repeat this command.");
    }
    RegisteredConnector sink = found.get(ConnectorRole.WRITER);
    String registered =
        sink.settings().getOrDefault(RecordSettings.LINK_ID, sink.setting("topics"));
    if (request == null || !registered.equals(topic)) {
      withdraw();
      Site standby = session.site(link, link.to());
      topic = registered;
      request =
          new DrainRequest(
              standby.etcd(),
              standby.sinkKeys(),
              topic,
              found.get(ConnectorRole.RECEIVER).maxTasks());
    }
    return request;
  }

  /** Deletes the request from the standby. One that remains does no harm, so this never fails. */
  public void withdraw() {
    sample = null;
    try {
      if (request != null) {
        request.withdraw();
      }
    } catch (RsmException e) {
      session.say("Cannot delete the drain request: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    request = null;
  }
}
