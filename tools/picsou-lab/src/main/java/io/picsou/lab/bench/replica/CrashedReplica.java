package io.picsou.lab.bench.replica;

/** A crashed replica. Its endpoint keeps its connections open, but its protocol does nothing. */
record CrashedReplica(AutoCloseable endpoint) implements BenchReplica {
  @Override
  public void start(long originNanos) {}

  @Override
  public ReplicaSample sample() {
    return new ReplicaSample(/* sequence= */ 0, /* entries= */ 0, /* read= */ 0, Traffic.NONE);
  }

  @Override
  public void close() {
    try {
      endpoint.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
