package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;

/**
 * The value that replaces a checkpoint when its writers must stop. Every transaction of a mirror or
 * sink is conditional on the checkpoint, so the next one fails. The writer then reads the value,
 * and no release can parse it as a checkpoint. Deleting the key would not work: a writer would
 * start a new copy.
 */
public final class Fence {
  private static final ByteString PREFIX = ByteString.copyFromUtf8("fenced: ");

  private Fence() {}

  /** Returns a fence that states the given reason. */
  public static ByteString value(String reason) {
    return PREFIX.concat(ByteString.copyFromUtf8(reason));
  }

  /** Returns whether the value of a checkpoint key is a fence. */
  public static boolean isFence(ByteString value) {
    return value.startsWith(PREFIX);
  }
}
