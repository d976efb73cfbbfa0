package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Checks which changes of a peer's connection are logged as warnings. */
class PeerConnectionStateTest {
  private static final long SECOND = 1_000_000_000;

  private final PeerConnectionState state = new PeerConnectionState("receiver 7");

  /** Returns what a call logs. Tests log to standard error. */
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

  private String disconnected(String reason, boolean misconfigured, long seconds) {
    return log(() -> state.disconnected(reason, misconfigured, seconds * SECOND));
  }

  @Test
  void aRestartIsNormal() {
    assertThat(log(state::connected)).contains("INFO", "receiver 7: connected");
    assertThat(disconnected("disconnected", false, 100))
        .contains("INFO", "receiver 7: disconnected");
    assertThat(disconnected("not reachable", false, 101))
        .contains("INFO", "receiver 7: not reachable");
    assertThat(disconnected("not reachable", false, 159)).isEmpty();
    assertThat(log(state::connected)).contains("INFO");
    assertThat(state.connections()).isEqualTo(2);
  }

  @Test
  void warnsOnceAboutALongOutage() {
    state.connected();
    disconnected("not reachable", false, 100);

    assertThat(disconnected("not reachable", false, 160))
        .contains("WARN", "receiver 7: not reachable");
    assertThat(disconnected("not reachable", false, 220)).isEmpty();
    assertThat(state.isConnected()).isFalse();
    assertThat(state.state()).isEqualTo("not reachable");
  }

  @Test
  void warnsSoonerAboutAPeerThatNeverConnected() {
    assertThat(disconnected("not reachable", false, 0)).contains("INFO");
    assertThat(disconnected("not reachable", false, 10)).contains("WARN");
  }

  @Test
  void warnsAtOnceAboutARefusal() {
    assertThat(disconnected("refused: the links differ", true, 0)).contains("WARN");
    assertThat(disconnected("refused: the links differ", true, 5)).isEmpty();
  }
}
