package io.picsou.sim.check;

/** Thrown when an invariant is violated. It ends the history immediately. */
public final class Violation extends RuntimeException {
  private final String checker;

  /**
   * @param checker the name of the checker that detected the violation
   * @param message the violation, with the numbers that show it
   */
  public Violation(String checker, String message) {
    super(message);
    this.checker = checker;
  }

  public String checker() {
    return checker;
  }
}
