package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.snapshot.LogOwner;
import io.picsou.rsm.RsmException;
import java.util.Optional;

/** Checks that the prefixes of a pair file are those that are replicated. It changes nothing. */
public record ScopeCheck(Site primary, Site standby) {
  private static final String READING = "reading the prefixes of the log";

  /**
   * Returns a sentence about the keys that a comparison with these prefixes may leave out.
   *
   * @throws RsmException if the comparison would prove nothing about the replicated keys
   */
  public Optional<String> require() throws InterruptedException {
    Scope named = standby.scope();
    RoleRecord record = SiteStatus.read(standby).record();
    Scope recorded =
        record != null
                && record.role() == RoleRecord.Role.STANDBY
                && record.upstream().checkpoint().equals(standby.checkpointKey())
            ? record.scope()
            : null;
    if (named.isSameAs(Scope.ALL)
        || (recorded == null ? isScopeOfLog() : named.isSameAs(recorded))) {
      return Optional.empty();
    }
    String evidence =
        recorded == null
            ? "%s has no record that the log replicates exactly %s".formatted(primary.name(), named)
            : "%s is a copy of %s, but the pair file selects %s"
                .formatted(standby.name(), recorded, named);
    boolean isWider = recorded != null && named.contains(recorded);
    if (recorded != null && !isWider && !recorded.contains(named)) {
      throw RsmException.fatal(evidence + ". Correct its prefixes.");
    }
    for (ByteString prefix : named.include()) {
      KeyIntervals keys = primary.replicatedKeys().within(KeyInterval.ofPrefix(prefix));
      boolean isRecorded = recorded != null && recorded.include().contains(prefix);
      if (!isRecorded && KeyCount.of(primary.etcd(), keys, 0) == 0) {
        throw RsmException.fatal(
            "%s, and no key has the prefix %s. Correct the prefixes of the pair file."
                .formatted(evidence, KeyText.of(prefix)));
      }
    }
    return isWider
        ? Optional.empty()
        : Optional.of("Not checked: any other keys. " + evidence + ".");
  }

  /** Connectors that were registered by hand record only a digest of their prefixes. */
  private boolean isScopeOfLog() throws InterruptedException {
    SinkKeys log = standby.sinkKeys();
    LogOwner owner =
        Requests.ifAllowed(() ->
            LogOwner.of(
                primary.etcd().get(READING, log.owner(), 0),
                primary.etcd().get(READING, log.sourceName(), 0)));
    return owner != null && owner.keys().equals(primary.replicatedKeys().digest());
  }
}
