package io.grpc.census;

/** Hides the worker's class of this name. It has no methods, so gRPC runs without tracing. */
public final class InternalCensusTracingAccessor {
  private InternalCensusTracingAccessor() {}
}
