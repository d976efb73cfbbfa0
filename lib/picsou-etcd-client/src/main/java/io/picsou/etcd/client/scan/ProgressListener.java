package io.picsou.etcd.client.scan;

/** Is told how far a long activity has come. */
@FunctionalInterface
public interface ProgressListener {
  ProgressListener NONE = (activity, done, total) -> {};

  /**
   * Reports progress. It is called often, and must return quickly.
   *
   * @param activity a phrase such as "comparing keys"
   * @param total may be an estimate. The activity has ended if {@code done} is not lower
   */
  void onProgress(String activity, long done, long total);
}
