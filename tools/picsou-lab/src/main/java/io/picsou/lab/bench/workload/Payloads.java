package io.picsou.lab.bench.workload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.SplittableRandom;

/**
 * The payloads of an endless log. A payload depends only on its sequence number, so all replicas
 * and all runs see the same log.
 *
 * @param bytes the size of every payload, or their mean size in the history
 * @param history true for the {@link KubernetesHistory}, false for incompressible random bytes
 */
public record Payloads(int bytes, boolean history) {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Returns random payloads that have nothing in common, however far apart they are. */
  public static Payloads random(int bytes) {
    return new Payloads(bytes, false);
  }

  /** Returns the revisions of a Kubernetes control plane's etcd. */
  public static Payloads kubernetes() {
    return new Payloads(KubernetesHistory.MEAN_BYTES, true);
  }

  /** Returns the payload of an entry, in a new array. Sequence numbers start at 1. */
  public byte[] of(long sequence) {
    return of(sequence, new byte[0]);
  }

  /** Returns the payload of an entry. It may overwrite and return the given array. */
  byte[] of(long sequence, byte[] reusable) {
    if (history) {
      return KubernetesHistory.payload(sequence);
    }
    byte[] payload = reusable.length == bytes ? reusable : new byte[bytes];
    // This is several times as fast as nextBytes, and the senders share the CPUs with it.
    SplittableRandom random = new SplittableRandom(sequence);
    int at = 0;
    for (; at <= bytes - Long.BYTES; at += Long.BYTES) {
      LONGS.set(payload, at, random.nextLong());
    }
    for (long rest = random.nextLong(); at < bytes; at++, rest >>>= Byte.SIZE) {
      payload[at] = (byte) rest;
    }
    return payload;
  }
}
