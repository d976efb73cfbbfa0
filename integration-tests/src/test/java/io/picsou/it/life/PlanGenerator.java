package io.picsou.it.life;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates episodes, in which faults and procedures overlap, a failover may follow, and the pair
 * heals.
 */
final class PlanGenerator {
  private final SplittableRandom random;
  private final List<Step> steps = new ArrayList<>();

  private PlanGenerator(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns whole episodes. A longer plan begins with the shorter ones of the same seed. */
  static Plan generate(long seed, int minSteps) {
    PlanGenerator generator = new PlanGenerator(seed);
    generator.add(generator.oneOf("start", "ballast start", "bump ballast start"));
    while (generator.steps.size() < minSteps) {
      generator.addEpisode();
    }
    return new Plan(List.copyOf(generator.steps));
  }

  private void addEpisode() {
    add(fault());
    for (int left = random.nextInt(2, 6); left > 0; left--) {
      add(oneOf(fault(), workload(), procedure(), procedure()));
    }
    switch (random.nextInt(10)) {
      case 0, 1 -> add(command("switch", 22));
      case 2, 3, 4 -> addDisaster();
      case 5 -> {
        add("recover switch:" + random.nextInt(1, 23));
        addDisaster();
      }
      case 6 -> {
        add(oneOf("rebuild", "rebuild", "heal restore:recent", "heal restore:empty"));
        add(oneOf("overwrite", "promote fail-back", "promote repeat-promotion"));
      }
      default -> {}
    }
    add("heal");
  }

  private void addDisaster() {
    add("lose:" + oneOf("killed", "frozen", "etcd"));
    add(command("promote", 8));
    if (random.nextBoolean()) {
      add(workload());
    }
    add(oneOf(command("fail-back", 14), command("fail-back", 14), "repeat-promotion"));
    if (random.nextBoolean()) {
      add("bump");
    }
  }

  private String fault() {
    return switch (random.nextInt(9)) {
      case 0 -> "cut";
      case 1 -> "fill" + role();
      case 2 -> oneOf("delete-topics", "delete-topics", "wipe-kafka") + role();
      case 3 -> oneOf("stop", "stop", "stale-status" + role());
      case 4 -> "stall" + role();
      default ->
          oneOf("kill", "freeze") + role() + oneOf(":member", ":member", ":broker", ":worker");
    };
  }

  private String workload() {
    int burst = random.nextInt(5) == 0 ? 30_000 : 2_000;
    return oneOf(
        "compact:primary",
        "compact:primary",
        "compact" + role(),
        "write:50",
        "burst:" + burst,
        "leases:1000");
  }

  private String procedure() {
    return oneOf(
        command("start", 12),
        command("hand-over", 16),
        "replace-member" + role(),
        "bump",
        "status",
        "recover");
  }

  /** Half of the commands are killed, after a random number of lines. */
  private String command(String name, int maxLines) {
    return oneOf(name, name + ":" + random.nextInt(1, maxLines + 1));
  }

  private String role() {
    return oneOf(":primary", ":standby");
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private void add(String text) {
    steps.addAll(Plan.parse(text).steps());
  }
}
