package io.picsou.rsm.etcd;

import io.picsou.rsm.etcd.internal.read.EtcdOffset;

/**
 * The offset of an {@link EtcdLogReader}.
 *
 * @deprecated Run the etcd connectors instead, in a worker or in a {@code
 *     io.picsou.runner.Pipeline}.
 */
@Deprecated
public record EtcdPlace(long sequence, Long shift, String clusterId, String digest) {
  /** The beginning of any log. */
  public static final EtcdPlace START = of(EtcdOffset.START);

  static EtcdPlace of(EtcdOffset offset) {
    return new EtcdPlace(offset.sequence(), offset.shift(), offset.clusterId(), offset.digest());
  }

  EtcdOffset toOffset() {
    return new EtcdOffset(sequence, shift, clusterId, digest);
  }
}
