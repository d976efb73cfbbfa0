package io.picsou.lab.bench.net;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * The packet loss of a {@link ShapedNetwork}, and how its hosts react to it.
 *
 * @param lossPercent the share of packets that is lost between the regions, in each direction
 * @param congestionControl the kernel's name of the algorithm
 */
public record TcpConditions(double lossPercent, String congestionControl) {
  /** No loss, and Linux's default algorithm, even if the machine is configured with another one. */
  public static final TcpConditions DEFAULT = new TcpConditions(0, "cubic");

  private static final int MAX_LOSS_PERCENT = 10;
  private static final int SEGMENT_BITS = 1448 * 8;

  /** Throws an {@link IllegalArgumentException} that names an invalid option. */
  public TcpConditions {
    checkArgument(
        lossPercent >= 0 && lossPercent <= MAX_LOSS_PERCENT,
        "loss-percent: %s is not between 0 and %s",
        NetworkShape.text(lossPercent),
        MAX_LOSS_PERCENT);
    checkArgument(
        congestionControl.matches("[a-z0-9_]{1,15}"),
        "congestion-control: '%s' is not a name such as cubic or bbr",
        congestionControl);
  }

  /**
   * Estimates the rate to which the loss limits one connection, by the Mathis equation. Returns 0
   * if it is no limit, as with BBR, which does not treat a little loss as congestion.
   */
  public double connectionMbit(int rttMillis) {
    if (lossPercent == 0 || rttMillis == 0 || congestionControl.startsWith("bbr")) {
      return 0;
    }
    return SEGMENT_BITS * Math.sqrt(1.5 / (lossPercent / 100)) / rttMillis / 1000;
  }

  /** Describes the conditions for a report. */
  public String text() {
    return "packet loss %s%%, congestion control %s"
        .formatted(NetworkShape.text(lossPercent), congestionControl);
  }
}
