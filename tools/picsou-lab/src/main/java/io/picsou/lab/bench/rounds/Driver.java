package io.picsou.lab.bench.rounds;

import java.io.IOException;
import java.util.List;

/** Measures one system of a benchmark. */
public interface Driver {
  /** Measures one round. */
  interface Run {
    Round run() throws IOException, InterruptedException;
  }

  /** Returns a driver that warms up with ordinary rounds. */
  static Driver of(String name, Run counted) {
    return of(name, counted, counted);
  }

  static Driver of(String name, Run counted, Run warmUp) {
    return new Driver() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public Round run() throws IOException, InterruptedException {
        return counted.run();
      }

      @Override
      public Round warmUp() throws IOException, InterruptedException {
        return warmUp.run();
      }
    };
  }

  /** Returns the name of the system, which heads its column. */
  String name();

  /** Returns the settings that a reader needs to judge the results, without any secret. */
  default List<String> settings() {
    return List.of();
  }

  /**
   * Measures one round, and verifies what the system has delivered.
   *
   * @throws IOException if a process fails, which ends the benchmark
   */
  Round run() throws IOException, InterruptedException;

  /** Runs a round that is not counted. It may be shorter. */
  default Round warmUp() throws IOException, InterruptedException {
    return run();
  }
}
