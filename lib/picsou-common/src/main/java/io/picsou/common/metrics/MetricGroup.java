package io.picsou.common.metrics;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A group of metrics, such as those of one endpoint of a link. The values are read on demand.
 *
 * @param type the kind of component that the metrics describe
 * @param tags ordered tags that distinguish the component from others of its type
 * @param suppliers supply records, each of whose components is a metric
 */
public record MetricGroup(
    String type, Map<String, String> tags, List<Supplier<? extends Record>> suppliers) {
  /** Returns the current values by metric name, such as LagEntries. */
  public Map<String, Object> values() {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Supplier<? extends Record> supplier : suppliers) {
      Record snapshot = supplier.get();
      for (RecordComponent component : snapshot.getClass().getRecordComponents()) {
        values.put(name(component.getName()), value(component, snapshot));
      }
    }
    return values;
  }

  private static String name(String component) {
    return Character.toUpperCase(component.charAt(0)) + component.substring(1);
  }

  private static Object value(RecordComponent component, Record snapshot) {
    try {
      component.getAccessor().setAccessible(true); // the record itself need not be public
      return component.getAccessor().invoke(snapshot);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(component + " cannot be read", e);
    }
  }
}
