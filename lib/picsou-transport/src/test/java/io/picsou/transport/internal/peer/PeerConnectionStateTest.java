package io.picsou.transport.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What of the comings and goings of peers is a warning. */
class PeerConnectionStateTest {
  private static final long SECOND = 1_000_000_000;

  private final PeerConnectionState presence = new PeerConnectionState("receiver 7");

  /** What a call logs; tests log to standard error. */
  private static String log(Runnable call) {
    PrintStream usual = System.err;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    try {
      call.run();
    } finally {
      System.setErr(usual);
    }
    return written.toString(StandardCharsets.UTF_8);
  }

  private String away(String why, boolean wrong, long seconds) {
    return log(() -> presence.away(why, wrong, seconds * SECOND));
  }

  @Test
  void aRestartIsNormal() {
    assertThat(log(presence::connected)).contains("INFO", "receiver 7: connected");
    assertThat(away("disconnected", false, 100)).contains("INFO", "receiver 7: disconnected");
    assertThat(away("not reachable", false, 101)).contains("INFO", "receiver 7: not reachable");
    assertThat(away("not reachable", false, 159)).isEmpty();
    assertThat(log(presence::connected)).contains("INFO");
    assertThat(presence.connections()).isEqualTo(2);
  }

  @Test
  void whoStaysAwayIsAWarningOnce() {
    presence.connected();
    away("not reachable", false, 100);

    assertThat(away("not reachable", false, 160)).contains("WARN", "receiver 7: not reachable");
    assertThat(away("not reachable", false, 220)).isEmpty();
    assertThat(presence.isConnected()).isFalse();
    assertThat(presence.state()).isEqualTo("not reachable");
  }

  @Test
  void whoNeverCameMayHaveAnotherAddress() {
    assertThat(away("not reachable", false, 0)).contains("INFO");
    assertThat(away("not reachable", false, 10)).contains("WARN");
  }

  @Test
  void aRefusalIsAWarningAtOnce() {
    assertThat(away("refused: the links differ", true, 0)).contains("WARN");
    assertThat(away("refused: the links differ", true, 5)).isEmpty();
  }
}
