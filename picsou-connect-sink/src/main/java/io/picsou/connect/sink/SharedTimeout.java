package io.picsou.connect.sink;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Merges the poll timeouts of several tasks that share one context: the shortest one applies. Only
 * the worker's thread uses this class.
 */
final class SharedTimeout {
  private static final long NONE = Long.MAX_VALUE;

  private final SinkTaskContext worker;
  private final SinkTaskContext shared;
  private long earliest = NONE;

  SharedTimeout(SinkTaskContext worker) {
    this.worker = worker;
    // A proxy also forwards methods that newer versions of Connect add to the interface.
    this.shared =
        (SinkTaskContext)
            Proxy.newProxyInstance(
                SinkTaskContext.class.getClassLoader(),
                new Class<?>[] {SinkTaskContext.class},
                (proxy, method, args) -> call(method, args));
  }

  /** Returns the context to give to each task. */
  SinkTaskContext context() {
    return shared;
  }

  /** Passes the timeout to the worker. Call it after all tasks have run. */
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
