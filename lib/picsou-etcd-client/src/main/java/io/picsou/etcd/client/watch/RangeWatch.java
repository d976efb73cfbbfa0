package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;

/**
 * Returns the revisions of a {@link PrefixWatch}, for a mirror whose user may not read all keys.
 *
 * <p>The events of a range cannot show that a cluster was restored. Any interruption therefore
 * throws a {@link HistoryUnavailableException}, after which the reader must compare all keys. While
 * the range is idle, etcd's progress notifications are returned as revisions without events.
 */
public final class RangeWatch implements RevisionWatch {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /** This is generous, because a failure costs a comparison of all keys. */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  /**
   * After how many stall timeouts of silence a watch through a proxy is replaced. A large response
   * needs time to arrive.
   */
  private static final int PROXY_STALL_TIMEOUTS = 4;

  private final List<SharedMember> members;
  private final MemberConnection connection;
  private final PrefixWatch watch;
  private final WatchErrors errors;
  private final String clusterId;
  private volatile boolean closed;

  private RevisionAssembler assembler;

  /** The revision after which the open watch started. */
  private long startAfter;

  /** Whether etcd has confirmed that watch. */
  private boolean created;

  /** Creates a lazy watch that may use any member in the settings. */
  public RangeWatch(EtcdConfig config, String clusterId, KeyInterval keys) {
    Duration proxyTimeout =
        config.getDuration(EtcdConfig.STALL_TIMEOUT).multipliedBy(PROXY_STALL_TIMEOUTS);
    this.members = SharedMember.allOf(config);
    this.connection =
        new MemberConnection(
            config,
            members,
            keys,
            /* previousValues= */ false,
            new MemberConnection.Timeouts(PROGRESS_INTERVAL, SILENCE, proxyTimeout));
    this.watch = new PrefixWatch(connection, keys);
    this.errors = new WatchErrors(config, members.get(0).member());
    this.clusterId = clusterId;
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    long completed = Math.max(1, last.revision());
    try {
      if (!watch.isOpen()) {
        created = false;
        startAfter = completed;
        assembler = new RevisionAssembler();
        watch.open(completed);
      }
      WatchResponse response = watch.poll(timeout, completed);
      return response == null ? null : onResponse(response);
    } catch (StatusRuntimeException e) {
      watch.abandon();
      if (closed) {
        return null;
      }
      if (created) {
        throw lost(EtcdErrors.text(e.getStatus()));
      }
      connection.recover(e.getStatus());
      return null;
    }
  }

  private List<RevisionEvents> onResponse(WatchResponse response) {
    created = true;
    if (!WatchStream.isFromCluster(response)) {
      return null;
    }
    String actual = Long.toHexString(response.getHeader().getClusterId());
    if (!actual.equals(clusterId)) {
      throw errors.otherCluster(actual, clusterId);
    }
    if (response.getEventsCount() > 0) {
      return assembler.add(response).stream().filter(each -> each.revision() > startAfter).toList();
    }
    long revision = response.getHeader().getRevision();
    if (revision < startAfter && connection.kind() == EtcdMember.Kind.PROXY) {
      throw lost("the cluster behind the proxy has a lower revision than before");
    }
    return response.getCreated() ? null : List.of(new RevisionEvents(revision, List.of()));
  }

  private static RsmException lost(String reason) {
    return new HistoryUnavailableException(
        "its watch was interrupted (" + reason + ")", "a watch was interrupted: " + reason);
  }

  /** Always returns null, because the events of a range cannot identify the history. */
  @Override
  public LastRevision joinedAt() {
    return null;
  }

  @Override
  public void close() {
    closed = true;
    connection.close();
    members.forEach(SharedMember::close);
  }
}
