package io.picsou.lab.bench.compare;

import io.picsou.core.strategy.Strategy;
import io.picsou.lab.bench.replica.FaultMode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Finds systems by name. */
public final class Contenders {
  private Contenders() {}

  /** Returns the names of all systems. */
  public static List<String> names() {
    return Stream.concat(strategies().map(Enum::name), Stream.of(KafkaContender.NAME)).toList();
  }

  /** Returns the names of the systems that keep working with these faults. */
  public static List<String> tolerating(FaultMode faults) {
    return names().stream()
        .filter(name -> faults != FaultMode.CRASHED || !name.equals(KafkaContender.NAME))
        .toList();
  }

  private static Stream<Strategy> strategies() {
    return Arrays.stream(Strategy.values());
  }

  /**
   * Returns the system with the given name.
   *
   * @throws IllegalArgumentException if there is none
   */
  static Contender of(String name) {
    return Stream.concat(strategies().map(LinkContender::new), Stream.of(new KafkaContender()))
        .filter(contender -> contender.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("there is no system " + name + "; there are " + names()));
  }
}
