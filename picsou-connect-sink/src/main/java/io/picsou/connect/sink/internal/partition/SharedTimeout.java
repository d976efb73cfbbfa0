package io.picsou.connect.sink.internal.partition;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * When the worker is to call again, if several tasks share its context: as soon as the first of
 * them wants. Used by the worker's thread alone.
 */
final class SharedTimeout {
  private static final long NONE = Long.MAX_VALUE;

  private final SinkTaskContext worker;
  private final SinkTaskContext shared;
  private long earliest = NONE;

  SharedTimeout(SinkTaskContext worker) {
    this.worker = worker;
    // A proxy, because newer workers have methods that this release does not know.
    this.shared =
        (SinkTaskContext)
            Proxy.newProxyInstance(
                SinkTaskContext.class.getClassLoader(),
                new Class<?>[] {SinkTaskContext.class},
                (proxy, method, args) -> call(method, args));
  }

  /** The context for each of the tasks. */
  SinkTaskContext context() {
    return shared;
  }

  /** Tells the worker, after all tasks had their turn. */
  void apply() {
    if (earliest != NONE) {
      worker.timeout(earliest);
      earliest = NONE;
    }
  }

  private Object call(Method method, Object[] args) throws Throwable {
    if (method.getName().equals("timeout")) {
      earliest = Math.min(earliest, (Long) args[0]);
      return null;
    }
    try {
      return method.invoke(worker, args);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
