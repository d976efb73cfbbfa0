package io.picsou.common.metrics;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanRegistration;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a group of metrics as an MBean named {@code io.picsou:type=…}, with one attribute per
 * metric. If several open beans have the same name, the newest one is registered. JMX errors are
 * logged, and never fail a task. Thread-safe.
 */
public class JmxMetrics implements DynamicMBean, MBeanRegistration, MetricRegistration {
  private static final Logger LOG = LoggerFactory.getLogger(JmxMetrics.class);
  private static final String DOMAIN = "io.picsou";

  /** Tag values that are not quoted: numbers and the names of peers. */
  private static final Pattern PLAIN = Pattern.compile("[0-9]+|(sender|receiver)-[0-9]+");

  /**
   * How often to try to take over a name. Repeated attempts are needed only if another class loader
   * registers it concurrently.
   */
  private static final int ATTEMPTS = 10;

  /** The open beans by name, the newest last. Guarded by the lock of this class. */
  private static final Map<ObjectName, List<JmxMetrics>> OPEN = new HashMap<>();

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final MetricGroup group;

  /**
   * The name while this bean is registered, or null. The MBean server's callbacks clear it if a
   * copy of this class in another class loader replaces the bean.
   */
  private volatile ObjectName name;

  protected JmxMetrics(MetricGroup group) {
    this.group = group;
  }

  /** Publishes metrics until the result is closed. */
  public static MetricRegistration register(List<MetricGroup> all) {
    List<JmxMetrics> beans = new ArrayList<>();
    for (MetricGroup each : all) {
      JmxMetrics bean = new JmxMetrics(each);
      bean.open();
      beans.add(bean);
    }
    return () -> beans.forEach(JmxMetrics::close);
  }

  private void open() {
    try {
      ObjectName wanted = name(group);
      synchronized (JmxMetrics.class) {
        OPEN.computeIfAbsent(wanted, key -> new ArrayList<>()).add(this);
        takeOver(wanted);
      }
    } catch (JMException | RuntimeException e) {
      LOG.warn("{} {} cannot be registered with JMX", group.type(), group.tags(), e);
    }
  }

  private void takeOver(ObjectName wanted) throws JMException {
    for (int i = 0; i < ATTEMPTS && name == null; i++) {
      replace(wanted);
    }
  }

  private void replace(ObjectName wanted) throws JMException {
    try {
      server.registerMBean(this, wanted);
    } catch (InstanceAlreadyExistsException older) {
      unregister(wanted);
    }
  }

  private void unregister(ObjectName registered) throws JMException {
    try {
      server.unregisterMBean(registered);
    } catch (InstanceNotFoundException e) {
      LOG.debug("{} was already unregistered", registered);
    }
  }

  /**
   * Returns the name of a bean. Values that users choose are quoted, so they may contain any
   * character.
   */
  static ObjectName name(MetricGroup group) throws JMException {
    String tags =
        group.tags().entrySet().stream()
            .map(tag -> "," + tag.getKey() + "=" + quoted(tag.getValue()))
            .collect(Collectors.joining());
    return new ObjectName(DOMAIN + ":type=" + group.type() + tags);
  }

  private static String quoted(String value) {
    return PLAIN.matcher(value).matches() ? value : ObjectName.quote(value);
  }

  @Override
  public Object getAttribute(String attribute) throws AttributeNotFoundException {
    Map<String, Object> values = group.values();
    if (!values.containsKey(attribute)) {
      throw new AttributeNotFoundException(attribute);
    }
    return values.get(attribute);
  }

  @Override
  public AttributeList getAttributes(String[] attributes) {
    Map<String, Object> values = group.values();
    AttributeList list = new AttributeList();
    for (String attribute : attributes) {
      if (values.containsKey(attribute)) {
        list.add(new Attribute(attribute, values.get(attribute)));
      }
    }
    return list;
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    MBeanAttributeInfo[] attributes =
        group.values().entrySet().stream().map(this::info).toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(
        getClass().getName(), "Metrics of a Picsou " + group.type(), attributes, null, null, null);
  }

  private MBeanAttributeInfo info(Map.Entry<String, Object> metric) {
    String type = metric.getValue().getClass().getName();
    String description = MetricDescription.of(group.type(), metric.getKey());
    return new MBeanAttributeInfo(metric.getKey(), type, description, true, false, false);
  }

  @Override
  public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException(attribute.getName() + " cannot be set");
  }

  @Override
  public AttributeList setAttributes(AttributeList attributes) {
    return new AttributeList();
  }

  @Override
  public Object invoke(String action, Object[] parameters, String[] signature) {
    throw new UnsupportedOperationException(action);
  }

  @Override
  public ObjectName preRegister(MBeanServer registeredAt, ObjectName wanted) {
    name = wanted;
    return wanted;
  }

  @Override
  public void postRegister(Boolean done) {
    if (!done) {
      name = null;
    }
  }

  @Override
  public void preDeregister() {
    // Unregistering needs no preparation.
  }

  @Override
  public void postDeregister() {
    name = null;
  }

  /**
   * Unregisters this bean. If an older bean of the same name is still open, it is registered again.
   */
  @Override
  public void close() {
    synchronized (JmxMetrics.class) {
      ObjectName registered = name;
      OPEN.values().forEach(each -> each.remove(this));
      OPEN.values().removeIf(List::isEmpty);
      if (registered != null) {
        try {
          unregister(registered);
          List<JmxMetrics> older = OPEN.getOrDefault(registered, List.of());
          if (!older.isEmpty()) {
            older.get(older.size() - 1).takeOver(registered);
          }
        } catch (JMException e) {
          LOG.warn("{} cannot be unregistered from JMX", registered, e);
        }
      }
    }
  }
}
