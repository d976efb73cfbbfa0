package io.picsou.it.life;

import com.google.common.collect.Maps;
import java.util.Map;

/**
 * The modeled keys at one moment. Every put also raises the key {@link #POSITION}, which orders the
 * states.
 *
 * @param ttls the granted TTL of each key that has a lease. No such lease expires during a run
 */
record State(Map<String, String> values, Map<String, Long> ttls) {
  static final String PREFIX = "/model/";
  static final String POSITION = PREFIX + "position";
  static final State EMPTY = new State(Map.of(), Map.of());

  State {
    values = Map.copyOf(values);
    ttls = Map.copyOf(ttls);
  }

  /** Reads the state of a cluster that no client writes to. */
  static State read(SiteEtcd etcd) {
    Keyspace keys = etcd.read();
    Map<String, Long> leases = Maps.filterKeys(keys.leases(), key -> key.startsWith(PREFIX));
    return new State(
        keys.values(PREFIX),
        Maps.transformValues(leases, lease -> etcd.call(client -> client.grantedTtl(lease))));
  }

  static long positionOf(Keyspace keys) {
    return Long.parseLong("0" + keys.value(POSITION));
  }

  long position() {
    return Long.parseLong(values.getOrDefault(POSITION, "0"));
  }
}
