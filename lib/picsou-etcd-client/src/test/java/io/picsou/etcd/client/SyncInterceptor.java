package io.picsou.etcd.client;

import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Intercepts fsync and fdatasync as seccomp_unotify(2) describes. Unlike a preloaded library, that
 * also works for programs in Go. It needs Linux 5.19 or newer, but not root.
 */
final class SyncInterceptor implements AutoCloseable {
  private static final long SYS_SECCOMP = Platform.isARM() ? 277 : 317;
  private static final int SYS_FSYNC = Platform.isARM() ? 82 : 74;
  private static final int SYS_FDATASYNC = Platform.isARM() ? 83 : 75;
  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final long SET_MODE_FILTER = 1;
  private static final long FLAG_NEW_LISTENER = 8;

  /** Without this flag, each signal of Go's scheduler would restart a waiting call. */
  private static final long FLAG_WAIT_KILLABLE_RECV = 32;

  private static final int BPF_LOAD = 0x20;
  private static final int BPF_JUMP_IF_EQUAL = 0x15;
  private static final int BPF_RETURN = 0x06;
  private static final int RET_ALLOW = 0x7fff0000;
  private static final int RET_USER_NOTIF = 0x7fc00000;
  private static final long IOCTL_NOTIF_RECV = 0xc0502100L;
  private static final long IOCTL_NOTIF_SEND = 0xc0182101L;
  private static final int NOTIFICATION_LONGS = 10;
  private static final int POLLIN = 1;

  /** The arrays stand for the kernel's structures, on a little-endian machine with 64 bits. */
  private interface Libc extends Library {
    int prctl(int option, long first, long second, long third, long fourth);

    long syscall(long number, long operation, long flags, long[] program);

    int ppoll(int[] descriptor, long count, long[] timeout, Pointer signals);

    int ioctl(int descriptor, long request, long[] argument);

    int close(int descriptor);
  }

  private final Libc libc;
  private final int listener;

  /**
   * Intercepts the calls of the current thread for good, and those of all processes that it starts.
   */
  SyncInterceptor() {
    if (!Platform.isLinux() || !List.of("x86-64", "aarch64").contains(Platform.ARCH)) {
      throw new IllegalStateException("a slow disk needs Linux on x86-64 or AArch64");
    }
    libc = Native.load(Platform.C_LIBRARY_NAME, Libc.class);
    long[] filter = {
      instruction(BPF_LOAD, 0, 0),
      instruction(BPF_JUMP_IF_EQUAL, 2, SYS_FSYNC),
      instruction(BPF_JUMP_IF_EQUAL, 1, SYS_FDATASYNC),
      instruction(BPF_RETURN, 0, RET_ALLOW),
      instruction(BPF_RETURN, 0, RET_USER_NOTIF)
    };
    try (Memory code = new Memory((long) Long.BYTES * filter.length)) {
      code.write(0, filter, 0, filter.length);
      long[] program = {filter.length, Pointer.nativeValue(code)};
      libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
      listener =
          (int)
              libc.syscall(
                  SYS_SECCOMP,
                  SET_MODE_FILTER,
                  FLAG_NEW_LISTENER | FLAG_WAIT_KILLABLE_RECV,
                  program);
      if (listener < 0) {
        throw new IllegalStateException(
            "a slow disk needs Linux 5.19 or newer, and seccomp has failed with errno "
                + Native.getLastError());
      }
    }
  }

  private static long instruction(long code, long skipIfTrue, long operand) {
    return code | (skipIfTrue << 16) | (operand << 32);
  }

  /**
   * Returns the ID of the next call, which blocks until {@link #complete}, or nothing after the
   * timeout.
   */
  OptionalLong receive(Duration timeout) {
    int[] descriptor = {listener, POLLIN};
    long[] notification = new long[NOTIFICATION_LONGS];
    libc.ppoll(descriptor, 1, new long[] {timeout.getSeconds(), timeout.getNano()}, null);
    boolean isReadable = ((descriptor[1] >> Short.SIZE) & POLLIN) != 0;
    return isReadable && libc.ioctl(listener, IOCTL_NOTIF_RECV, notification) == 0
        ? OptionalLong.of(notification[0])
        : OptionalLong.empty();
  }

  /** Lets a call succeed without syncing anything. It has no effect if the caller was killed. */
  void complete(long id) {
    libc.ioctl(listener, IOCTL_NOTIF_SEND, new long[] {id, 0, 0});
  }

  @Override
  public void close() {
    libc.close(listener);
  }
}
