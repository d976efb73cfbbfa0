package io.picsou.lab.bench.net;

import io.picsou.testkit.Host;
import io.picsou.testkit.LineProcess;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** The handle of a {@link Probe} that runs as a child process on one host. */
final class ProbeProcess implements AutoCloseable {
  private final LineProcess process;

  private ProbeProcess(LineProcess process) {
    this.process = process;
  }

  /** Starts a probe. Use {@link #awaitReady} to wait for it. */
  static ProbeProcess start(Host host) throws IOException {
    return new ProbeProcess(
        JavaProcess.start(
            "the probe on " + host.name(), host, JavaProcess.command(Probe.class, 0)));
  }

  Host host() {
    return process.server().host();
  }

  void awaitReady() throws IOException {
    JavaProcess.awaitReady(process);
  }

  void request(String line) throws IOException {
    process.send(line);
  }

  /** Reads the numbers in the probe's next response. */
  List<Double> readNumbers() throws IOException {
    String answer = JavaProcess.receive(process);
    try {
      return Arrays.stream(answer.split(" ")).map(Double::valueOf).toList();
    } catch (NumberFormatException e) {
      throw new IOException(process.server().name() + ": " + answer, e);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
