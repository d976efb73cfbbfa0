package io.picsou.it.pair;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.apache.kafka.connect.rest.ConnectRestExtensionContext;

/**
 * A REST extension that keeps its worker from registering its REST resources until a file exists.
 */
public final class StartupGate implements ConnectRestExtension {
  static final String FILE = "startup.gate.file";

  private Path file;

  @Override
  public void configure(Map<String, ?> settings) {
    file = Path.of(settings.get(FILE).toString());
  }

  @Override
  public void register(ConnectRestExtensionContext context) {
    while (!Files.exists(file)) {
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }

  @Override
  public String version() {
    return "1";
  }

  @Override
  public void close() {}
}
