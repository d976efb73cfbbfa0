package io.picsou.it.life;

import io.picsou.local.LocalPorts;
import io.picsou.rsm.etcd.CuttingProxy;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The network between the senders of one site and the receivers of the other. Not thread-safe. */
final class Line implements AutoCloseable {
  private static final int PORTS = SiteEtcd.MEMBERS + 1;

  private final List<CuttingProxy> proxies = new ArrayList<>();
  private boolean cut;

  /** Allocates the ports of a side's receivers, and returns their settings for the pair file. */
  Map<String, String> connect(String side) throws IOException {
    int first = LocalPorts.range(PORTS);
    List<String> remote = new ArrayList<>();
    for (int port = first; port < first + PORTS; port++) {
      CuttingProxy proxy = new CuttingProxy(port, 0);
      proxies.add(proxy);
      remote.add(URI.create(proxy.endpoint()).getAuthority());
    }
    String local = "127.0.0.1:" + first + "-" + (first + PORTS - 1);
    return Map.of(
        side + ".picsou.listen", local,
        side + ".picsou.receiving.local.places", local,
        side + ".picsou.receiving.places", String.join(",", remote));
  }

  boolean isCut() {
    return cut;
  }

  void cut() {
    cut = true;
    proxies.forEach(proxy -> proxy.setBlocked(true));
  }

  /** Also resets the connections, because they have lost data. */
  void recover() {
    if (cut) {
      cut = false;
      proxies.forEach(proxy -> proxy.setBlocked(false));
      proxies.forEach(CuttingProxy::cutAll);
    }
  }

  @Override
  public void close() {
    proxies.forEach(CuttingProxy::close);
  }
}
