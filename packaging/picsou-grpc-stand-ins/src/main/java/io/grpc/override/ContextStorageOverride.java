package io.grpc.override;

import io.grpc.Context;

/**
 * Keeps the current context in a thread-local variable, as gRPC does by default. gRPC uses any
 * class of this name as its storage. If the plugin had none, gRPC would find the worker's, such as
 * that of OpenTelemetry, and fail, because that class extends the worker's copy of gRPC.
 * Thread-safe.
 */
public final class ContextStorageOverride extends Context.Storage {
  /** Null stands for the root context, so that a worker's idle threads do not retain the plugin. */
  private static final ThreadLocal<Context> CURRENT = new ThreadLocal<>();

  @Override
  public Context current() {
    Context current = CURRENT.get();
    return current == null ? Context.ROOT : current;
  }

  @Override
  public Context doAttach(Context toAttach) {
    Context previous = current();
    CURRENT.set(toAttach);
    return previous;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The root context is one instance.
  public void detach(Context toDetach, Context toRestore) {
    CURRENT.set(toRestore == Context.ROOT ? null : toRestore);
  }
}
