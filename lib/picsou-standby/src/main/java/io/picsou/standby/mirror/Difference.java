package io.picsou.standby.mirror;

/**
 * A key that differs between the two clusters.
 *
 * @param key the key in the target, with {@code %XX} for each byte that is not visible ASCII
 */
public record Difference(String key, Kind kind) {
  /** How it differs. */
  public enum Kind {
    MISSING("is missing in the target"),
    EXTRA("is in the target only"),
    OTHER_VALUE("has another value in the target"),
    OTHER_LEASE("would not get the source's lease in a promotion of the target"),
    INCONSISTENT("differs between the members of the target");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  @Override
  public String toString() {
    return key + " " + kind.text;
  }
}
