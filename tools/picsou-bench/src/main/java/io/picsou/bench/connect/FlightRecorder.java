package io.picsou.bench.connect;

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
 * Java's flight recorder in another process. It is reached over a standing connection, because a
 * whole round may take no longer than {@code jcmd} needs to start. Not thread-safe.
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

  /** Connects, and records once: the first recording is slow, and discards compiled code. */
  @SuppressWarnings("BanJNDI") // The address is that of a worker which this program has started.
  static FlightRecorder of(long pid) throws IOException {
    FlightRecorder made = new FlightRecorder(JMXConnectorFactory.connect(address(pid)));
    made.prepare();
    made.start();
    made.recorder.closeRecording(made.recording);
    made.prepare();
    return made;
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

  /** Writes what it has recorded, and is ready to start again. */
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
