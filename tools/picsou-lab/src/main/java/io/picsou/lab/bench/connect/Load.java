package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.workload.Payloads;

/**
 * The entries of one round.
 *
 * @param perSecond the steady rate at which they are written, or 0 to write all of them as a
 *     backlog before they are replicated
 * @param lingerMillis the producer's {@code linger.ms} at a steady rate
 */
public record Load(Payloads payloads, long entries, int perSecond, int lingerMillis) {
  boolean isBacklog() {
    return perSecond == 0;
  }
}
