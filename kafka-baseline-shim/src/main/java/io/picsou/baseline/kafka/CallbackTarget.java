package io.picsou.baseline.kafka;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.util.function.Consumer;

/**
 * A target that passes frames to a callback, on the shim's thread. A frame counts as applied when
 * the callback returns. Nothing is remembered across restarts.
 */
public final class CallbackTarget implements EntryApplier {
  private final Consumer<Frame> callback;
  private long applied;

  /**
   * @param after delivery starts after this entry; 0 starts with entry 1
   * @param callback receives each frame, and may keep it
   */
  public CallbackTarget(long after, Consumer<Frame> callback) {
    this.applied = after;
    this.callback = callback;
  }

  @Override
  public long applied() {
    return applied;
  }

  @Override
  public void apply(Frame frame) {
    callback.accept(frame);
    applied = frame.last();
  }

  @Override
  public void flush() {
    // Nothing is kept.
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
