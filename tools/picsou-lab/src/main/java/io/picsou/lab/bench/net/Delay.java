package io.picsou.lab.bench.net;

/** The mechanism that delays traffic between the regions of a {@link ShapedNetwork}. */
public enum Delay {
  /** Traffic is not delayed. */
  NONE,
  /** The kernel's netem queueing discipline. */
  NETEM,
  /** A {@link DelayLine} process, for kernels without netem and for packet loss. */
  DELAY_LINE
}
