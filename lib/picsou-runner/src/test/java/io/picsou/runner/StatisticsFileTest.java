package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import javax.management.AttributeList;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatisticsFileTest {
  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();

  @TempDir private Path directory;

  /** The MBean of a task. */
  public interface Counter {
    /** Returns the number of entries. */
    long getEntries();
  }

  private void register(String name, Runnable whenRead) throws JMException {
    StandardMBean bean =
        new StandardMBean(() -> 7, Counter.class, false) {
          @Override
          public AttributeList getAttributes(String[] attributes) {
            whenRead.run();
            return super.getAttributes(attributes);
          }
        };
    server.registerMBean(bean, name(name));
  }

  private static ObjectName name(String text) {
    try {
      return new ObjectName("io.picsou:type=test,name=" + text);
    } catch (JMException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private void unregister(String name) {
    try {
      if (server.isRegistered(name(name))) {
        server.unregisterMBean(name(name));
      }
    } catch (JMException e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterEach
  void unregisterAll() {
    unregister("one");
    unregister("two");
  }

  private Path write() throws IOException {
    Path file = directory.resolve("stats");
    StatisticsFile.write(file, List.of());
    return file;
  }

  /** Whichever bean is read first unregisters the other one. */
  @Test
  void skipsBeansThatAreUnregisteredMeanwhile() throws Exception {
    register("one", () -> unregister("two"));
    register("two", () -> unregister("one"));

    assertThat(StatisticsFile.read(write()).links().values())
        .singleElement()
        .satisfies(numbers -> assertThat(numbers).containsEntry("Entries", 7L));
  }

  @Test
  void reportsACounterThatCannotBeRead() throws Exception {
    register(
        "one",
        () -> {
          throw new IllegalStateException("broken");
        });

    assertThatThrownBy(this::write)
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("the counters cannot be read", "broken");
  }
}
