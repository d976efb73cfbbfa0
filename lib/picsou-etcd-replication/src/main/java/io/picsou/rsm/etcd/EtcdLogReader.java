package io.picsou.rsm.etcd;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.etcd.internal.read.EtcdOffset;
import io.picsou.rsm.etcd.internal.read.ReaderOptions;
import java.time.Duration;

/**
 * Reads the revisions of one etcd member as log entries.
 *
 * @deprecated Run the etcd connectors instead, in a worker or in a {@code
 *     io.picsou.runner.Pipeline}.
 */
@Deprecated
public final class EtcdLogReader implements CommittedLogReader {
  private final io.picsou.rsm.etcd.internal.read.EtcdLogReader delegate;

  private EtcdLogReader(EtcdConfig config, String rsmId, EtcdOffset after) {
    this.delegate =
        rsmId == null
            ? io.picsou.rsm.etcd.internal.read.EtcdLogReader.open(config, after)
            : io.picsou.rsm.etcd.internal.read.EtcdLogReader.open(
                config, ReaderOptions.of(rsmId), after);
  }

  public static EtcdLogReader open(EtcdConfig config, long afterSequence, String clusterId) {
    return open(config, afterSequence, clusterId, null);
  }

  public static EtcdLogReader open(
      EtcdConfig config, long afterSequence, String clusterId, String digest) {
    return open(config, null, new EtcdPlace(afterSequence, null, clusterId, digest));
  }

  public static EtcdLogReader open(EtcdConfig config, String rsmId, EtcdPlace after) {
    return new EtcdLogReader(config, rsmId, after.toOffset());
  }

  public static boolean isDigest(String text) {
    return LastRevision.isText(text);
  }

  public String clusterId() {
    return delegate.clusterId();
  }

  public String digest(long sequence) {
    return delegate.offset(sequence).digest();
  }

  public EtcdPlace place(long sequence) {
    return EtcdPlace.of(delegate.offset(sequence));
  }

  public long lastRevision() {
    return delegate.lastRevision();
  }

  public long newestRevision() {
    return delegate.newestRevision();
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    return LostPlaceException.call(() -> delegate.read(maxBytes, timeout));
  }

  @Override
  public String outage() {
    return delegate.outage();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
