package io.picsou.common.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalPortsTest {
  /** Two class loaders stand in for two processes, because they share no static state either. */
  @Test
  @SuppressWarnings("unchecked")
  void twoProcessesGetDifferentPorts() throws Exception {
    URL classes = LocalPorts.class.getProtectionDomain().getCodeSource().getLocation();
    List<Integer> all = new ArrayList<>();
    for (int process = 0; process < 2; process++) {
      try (URLClassLoader own = new URLClassLoader(new URL[] {classes}, null)) {
        Class<?> ports = own.loadClass(LocalPorts.class.getName());
        all.addAll((List<Integer>) ports.getMethod("next", int.class).invoke(null, 150));
      }
    }
    assertThat(all).hasSize(300).doesNotHaveDuplicates().allMatch(port -> port < 32_000);
  }

  @Test
  void aRangeSkipsPortsInUse() throws Exception {
    int before = LocalPorts.next();
    while (before % 100 > 90) {
      before = LocalPorts.next(); // until the ports after it are in the same block
    }
    try (ServerSocket taken = new ServerSocket(before + 2)) {
      assertThat(LocalPorts.range(3)).isNotIn(before, before + 1, taken.getLocalPort());
    }
    assertThatThrownBy(() -> LocalPorts.range(100)).hasMessage("at most 99 ports in a row");
  }
}
