package io.picsou.etcd.replication.readiness;

import io.etcd.jetcd.api.StatusResponse;
import java.util.List;

/** Reads a member's {@code --quota-backend-bytes} from its status. Stateless. */
public final class Quota {
  /** The field {@code dbSizeQuota}, which etcd 3.6 has added and jetcd does not know. */
  private static final int FIELD = 12;

  private Quota() {}

  /** Returns the quota in bytes. It is 0 if it is not reported, and negative if it is disabled. */
  public static long of(StatusResponse status) {
    List<Long> values = status.getUnknownFields().getField(FIELD).getVarintList();
    return values.isEmpty() ? 0 : values.get(0);
  }
}
