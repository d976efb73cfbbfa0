package io.picsou.transport;

import io.picsou.core.protocol.Protocol;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Wraps a protocol so that its clock runs faster, and a test need not wait for its real timeouts.
 */
final class AcceleratedClock {
  private static final int FACTOR = 20;

  private AcceleratedClock() {}

  static <P extends Protocol> P of(Class<P> type, P core) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              int last = arguments == null ? -1 : arguments.length - 1;
              if (last >= 0 && method.getParameterTypes()[last] == long.class) {
                arguments[last] =
                    FACTOR * (long) arguments[last]; // the last long parameter is the time
              }
              try {
                Object result = method.invoke(core, arguments);
                boolean deadline = method.getName().equals("nextDeadlineNanos");
                return deadline && (long) result != Long.MAX_VALUE
                    ? (Object) ((long) result / FACTOR)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
