package io.picsou.transport.metrics;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The figures of one thing, such as an end of a link. They are read when somebody asks for them.
 *
 * @param type what kind of thing it is
 * @param tags what tells it from others of its kind, in this order
 * @param suppliers give records, each component of which is a figure
 */
public record Figures(
    String type, Map<String, String> tags, List<Supplier<? extends Record>> suppliers) {
  /** The values by their names, such as LagEntries. */
  public Map<String, Object> values() {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Supplier<? extends Record> supplier : suppliers) {
      Record figures = supplier.get();
      for (RecordComponent component : figures.getClass().getRecordComponents()) {
        values.put(name(component.getName()), value(component, figures));
      }
    }
    return values;
  }

  /** What a figure means, in a sentence for people. */
  public String meaning(String name) {
    return Meaning.of(type, name);
  }

  private static String name(String component) {
    return Character.toUpperCase(component.charAt(0)) + component.substring(1);
  }

  private static Object value(RecordComponent component, Record figures) {
    try {
      component.getAccessor().setAccessible(true); // the record itself need not be public
      return component.getAccessor().invoke(figures);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(component + " cannot be read", e);
    }
  }
}
