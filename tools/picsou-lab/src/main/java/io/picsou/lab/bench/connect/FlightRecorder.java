package io.picsou.lab.bench.connect;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import jdk.management.jfr.FlightRecorderMXBean;

/**
 * Controls Java Flight Recorder in another process. It keeps a JMX connection open, because a whole
 * round may take less time than {@code jcmd} needs to start. Not thread-safe.
 */
final class FlightRecorder implements AutoCloseable {
  private final JMXConnector connection;
  private final FlightRecorderMXBean recorder;
  private long recording;

  private FlightRecorder(JMXConnector connection) throws IOException {
    this.connection = connection;
    this.recorder =
        ManagementFactory.newPlatformMXBeanProxy(
            connection.getMBeanServerConnection(),
            FlightRecorderMXBean.MXBEAN_NAME,
            FlightRecorderMXBean.class);
  }

  /**
   * Connects and makes a throwaway recording, because the first one is slow and discards compiled
   * code.
   */
  @SuppressWarnings("BanJNDI") // The address is that of a worker which this program has started.
  static FlightRecorder of(long pid) throws IOException {
    FlightRecorder connected = new FlightRecorder(JMXConnectorFactory.connect(address(pid)));
    connected.prepare();
    connected.start();
    connected.recorder.closeRecording(connected.recording);
    connected.prepare();
    return connected;
  }

  private static JMXServiceURL address(long pid) throws IOException {
    try {
      VirtualMachine process = VirtualMachine.attach(Long.toString(pid));
      try {
        return new JMXServiceURL(process.startLocalManagementAgent());
      } finally {
        process.detach();
      }
    } catch (AttachNotSupportedException e) {
      throw new IOException("--profile cannot reach a worker: " + e.getMessage(), e);
    }
  }

  private void prepare() {
    recording = recorder.newRecording();
    recorder.setPredefinedConfiguration(recording, "profile");
  }

  void start() {
    recorder.startRecording(recording);
  }

  void stop() {
    recorder.stopRecording(recording);
  }

  /** Writes the recording to a file, and prepares the next one. */
  void write(Path file) throws IOException {
    recorder.copyTo(recording, file.toAbsolutePath().toString());
    recorder.closeRecording(recording);
    prepare();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
