package io.picsou.common.connect;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last entry that a source task has written to its topic. A sink that has paused its consumer
 * learns of new entries only in this way, and only from the tasks on its own worker. Thread-safe.
 */
public final class TopicHead implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TopicHead.class);

  /** The MBean's interface. Its attribute is text, so that exporters make no series of it. */
  public interface View {
    String getLastEntry();
  }

  private final AtomicLong last = new AtomicLong();
  private final String name;

  /** Publishes the progress of the source task with these settings, until it is closed. */
  public TopicHead(Map<String, String> settings) {
    name =
        nameOf(settings.get(RecordSettings.TOPIC), settings, "producer")
            + ",writer="
            + UUID.randomUUID();
    try {
      server()
          .registerMBean(
              new StandardMBean((View) last::toString, View.class), new ObjectName(name));
    } catch (JMException e) {
      LOG.warn("Cannot register {}, so a paused sink may report too little lag", name, e);
    }
  }

  /** Records that Kafka has stored an entry. */
  public void advanceTo(long sequence) {
    last.accumulateAndGet(sequence, Math::max);
  }

  /**
   * Returns the last entry that is known to be in the topic of a sink with these settings, or 0.
   */
  public static long read(String topic, Map<String, String> settings) {
    long highest = 0;
    try {
      for (ObjectName writer :
          server().queryNames(new ObjectName(nameOf(topic, settings, "consumer") + ",*"), null)) {
        highest =
            Math.max(highest, Long.parseLong((String) server().getAttribute(writer, "LastEntry")));
      }
    } catch (JMException e) {
      LOG.debug("A writer of topic {} has just stopped", topic, e);
    }
    return highest;
  }

  private static String nameOf(String topic, Map<String, String> settings, String client) {
    return "io.picsou.internal:type=topic-head,topic=%s,link=%s,kafka=%s"
        .formatted(
            quote(topic),
            quote(settings.get(RecordSettings.LINK_ID)),
            quote(settings.get(client + ".override.bootstrap.servers")));
  }

  private static String quote(String value) {
    return ObjectName.quote(Objects.toString(value, "").trim());
  }

  private static MBeanServer server() {
    return ManagementFactory.getPlatformMBeanServer();
  }

  @Override
  public void close() {
    try {
      server().unregisterMBean(new ObjectName(name));
    } catch (JMException e) {
      LOG.debug("{} is not registered", name, e);
    }
  }
}
