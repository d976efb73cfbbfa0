package io.picsou.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class GrpcTest {
  /**
   * The transport silently falls back to NIO if epoll cannot be loaded, so only this test would
   * notice.
   */
  @Test
  @EnabledOnOs(
      value = OS.LINUX,
      architectures = {"amd64", "aarch64"})
  void epollIsAvailableOnLinux() {
    assertThat(Epoll.unavailabilityCause()).isNull();
  }
}
