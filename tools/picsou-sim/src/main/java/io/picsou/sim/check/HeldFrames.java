package io.picsou.sim.check;

import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds by reflection every frame that is reachable from a protocol instance. This measures what
 * any protocol really holds. A counter that the protocol keeps could share the bug that the check
 * should reveal.
 */
final class HeldFrames {
  private static final String CORE = "io.picsou.core.";
  private static final Map<Class<?>, List<Field>> FIELDS = new ConcurrentHashMap<>();

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Consumer<Frame> found;

  private HeldFrames(Consumer<Frame> found) {
    this.found = found;
  }

  /** Calls {@code found} once for each distinct frame. */
  static void visit(Object root, Consumer<Frame> found) {
    new HeldFrames(found).inspect(root);
  }

  /**
   * Like {@link #visit}, but only for the frames in an {@link EntryStore}, which peers can fetch.
   */
  static void visitStored(Object root, Consumer<Frame> found) {
    HeldFrames all = new HeldFrames(frame -> {});
    all.inspect(root);
    all.seen.stream().filter(EntryStore.class::isInstance).forEach(store -> visit(store, found));
  }

  private void inspect(Object object) {
    boolean plain = object instanceof Enum || object instanceof Number;
    if (object == null || plain || !seen.add(object)) {
      return;
    }
    if (object instanceof Frame frame) {
      found.accept(frame);
    } else if (object instanceof Map<?, ?> map) {
      map.values().forEach(this::inspect);
    } else if (object instanceof Collection<?> collection) {
      collection.forEach(this::inspect);
    } else if (object instanceof Object[] array) {
      for (Object element : array) {
        inspect(element);
      }
    } else if (object.getClass().getName().startsWith(CORE)) {
      inspectFields(object);
    }
  }

  private void inspectFields(Object object) {
    try {
      for (Field field : FIELDS.computeIfAbsent(object.getClass(), HeldFrames::fields)) {
        inspect(field.get(object));
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<Field> fields(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> level = type; level != Object.class; level = level.getSuperclass()) {
      for (Field field : level.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && mayHold(field.getType())) {
          field.setAccessible(true);
          fields.add(field);
        }
      }
    }
    return fields;
  }

  private static boolean mayHold(Class<?> type) {
    boolean flat = type.isArray() && type.getComponentType().isPrimitive();
    return !type.isPrimitive() && !flat && type != String.class;
  }
}
