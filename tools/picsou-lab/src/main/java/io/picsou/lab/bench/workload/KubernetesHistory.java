package io.picsou.lab.bench.workload;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.tukaani.xz.XZInputStream;

/**
 * Repeats the recorded history of a Kubernetes control plane without end. The README beside the
 * resource describes the recording.
 *
 * <p>A compressor must not find a payload again in an earlier repetition. A small window does not
 * prevent that, because a connection or partition that carries a ninth of the log sees nine times
 * as far back. Every byte is therefore XORed with the number of its repetition. That keeps the
 * redundancy within a repetition, and removes it between any 256 consecutive ones, or 1.6 GB.
 */
final class KubernetesHistory {
  /** The mean payload size. It is a constant so that using it does not load the recording. */
  static final int MEAN_BYTES = 1_795;

  private static final String RESOURCE = "history.log.xz";

  /** The size of a log file's header (docs/reference/log-file.md). */
  private static final int HEADER_BYTES = 16;

  private static final List<Entry> ENTRIES = load();

  private KubernetesHistory() {}

  static byte[] payload(long sequence) {
    byte[] payload = ENTRIES.get((int) ((sequence - 1) % ENTRIES.size())).payload().clone();
    byte repetition = (byte) ((sequence - 1) / ENTRIES.size());
    for (int i = 0; i < payload.length; i++) {
      payload[i] ^= repetition;
    }
    return payload;
  }

  private static List<Entry> load() {
    try (InputStream log =
        new XZInputStream(KubernetesHistory.class.getResourceAsStream(RESOURCE))) {
      log.skipNBytes(HEADER_BYTES);
      return Frame.verified(ByteBuffer.wrap(log.readAllBytes())).entries();
    } catch (IOException e) {
      throw new UncheckedIOException("the resource " + RESOURCE + " cannot be read", e);
    }
  }
}
