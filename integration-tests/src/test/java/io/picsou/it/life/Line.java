package io.picsou.it.life;

import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.TcpProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The network between the senders of one site and the receivers of the other. Not thread-safe. */
final class Line implements AutoCloseable {
  private static final int PORTS = SiteEtcd.MEMBERS + 1;

  private final List<TcpProxy> proxies = new ArrayList<>();
  private boolean cut;

  /** Allocates the ports of a side's receivers, and returns their settings for the pair file. */
  Map<String, String> connect(String side) throws IOException {
    int first = LocalPorts.range(PORTS);
    List<String> remote = new ArrayList<>();
    for (int port = first; port < first + PORTS; port++) {
      TcpProxy proxy = TcpProxy.to(port);
      proxies.add(proxy);
      remote.add("127.0.0.1:" + proxy.port());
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
      proxies.forEach(TcpProxy::cutAll);
    }
  }

  @Override
  public void close() {
    proxies.forEach(TcpProxy::close);
  }
}
