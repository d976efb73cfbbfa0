package io.picsou.transport.metrics;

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
 * Shows figures over JMX as {@code io.picsou:type=…}, one attribute each. Of several beans of one
 * name the newest is shown that has not ended. No trouble here ever stops a task. Thread-safe.
 */
public final class JmxBean implements DynamicMBean, MBeanRegistration, Shown {
  private static final Logger LOG = LoggerFactory.getLogger(JmxBean.class);
  private static final String DOMAIN = "io.picsou";

  /** What need not be quoted: our own words and numbers. */
  private static final Pattern PLAIN = Pattern.compile("[0-9]+|(sender|receiver)-[0-9]+");

  /** How often a name is taken over; more often only if others do the same all the time. */
  private static final int ATTEMPTS = 10;

  /** Those that have not ended, the newest last. Guarded by the lock of this class. */
  private static final Map<ObjectName, List<JmxBean>> OPEN = new HashMap<>();

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final Figures figures;

  /** The name, while it is shown. The server tells when another copy of this class replaced it. */
  private volatile ObjectName name;

  private JmxBean(Figures figures) {
    this.figures = figures;
  }

  /** Shows figures until the result is closed. */
  public static Shown show(List<Figures> all) {
    List<JmxBean> beans = new ArrayList<>();
    for (Figures each : all) {
      JmxBean bean = new JmxBean(each);
      bean.register();
      beans.add(bean);
    }
    return () -> beans.forEach(JmxBean::close);
  }

  private void register() {
    try {
      ObjectName wanted = name(figures);
      synchronized (JmxBean.class) {
        OPEN.computeIfAbsent(wanted, key -> new ArrayList<>()).add(this);
        takeOver(wanted);
      }
    } catch (JMException | RuntimeException e) {
      LOG.warn("{} {} cannot be shown over JMX", figures.type(), figures.tags(), e);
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

  private void unregister(ObjectName shown) throws JMException {
    try {
      server.unregisterMBean(shown);
    } catch (InstanceNotFoundException e) {
      LOG.debug("{} has gone by itself", shown);
    }
  }

  /** The name of a bean. Users' text is quoted, whatever is in it. */
  static ObjectName name(Figures figures) throws JMException {
    String tags =
        figures.tags().entrySet().stream()
            .map(tag -> "," + tag.getKey() + "=" + quoted(tag.getValue()))
            .collect(Collectors.joining());
    return new ObjectName(DOMAIN + ":type=" + figures.type() + tags);
  }

  private static String quoted(String value) {
    return PLAIN.matcher(value).matches() ? value : ObjectName.quote(value);
  }

  @Override
  public Object getAttribute(String attribute) throws AttributeNotFoundException {
    Map<String, Object> values = figures.values();
    if (!values.containsKey(attribute)) {
      throw new AttributeNotFoundException(attribute);
    }
    return values.get(attribute);
  }

  @Override
  public AttributeList getAttributes(String[] attributes) {
    Map<String, Object> values = figures.values();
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
        figures.values().entrySet().stream().map(this::info).toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(
        getClass().getName(),
        "Metrics of a Picsou " + figures.type(),
        attributes,
        null,
        null,
        null);
  }

  private MBeanAttributeInfo info(Map.Entry<String, Object> figure) {
    String type = figure.getValue().getClass().getName();
    String meaning = figures.meaning(figure.getKey());
    return new MBeanAttributeInfo(figure.getKey(), type, meaning, true, false, false);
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
    // Anybody may.
  }

  @Override
  public void postDeregister() {
    name = null;
  }

  /** Shows them no longer, but those of an older bean that has not ended. */
  @Override
  public void close() {
    synchronized (JmxBean.class) {
      ObjectName shown = name;
      OPEN.values().forEach(each -> each.remove(this));
      OPEN.values().removeIf(List::isEmpty);
      if (shown != null) {
        try {
          unregister(shown);
          List<JmxBean> older = OPEN.getOrDefault(shown, List.of());
          if (!older.isEmpty()) {
            older.get(older.size() - 1).takeOver(shown);
          }
        } catch (JMException e) {
          LOG.warn("{} cannot be withdrawn from JMX", shown, e);
        }
      }
    }
  }
}
