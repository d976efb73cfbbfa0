package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.standby.pair.control.Remedy.Backlog;
import io.picsou.standby.pair.control.Remedy.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemedyTest {
  /**
   * Each row has a backlog, whether the primary can replay it, and the remedy for each {@link Need}
   * in its order.
   */
  private static final String TABLE =
      """
      NONE        true  NEW_TOPICS NEW_TOPICS NEW_TOPICS SNAPSHOT REWIND
      NONE        false NEW_TOPICS NEW_TOPICS SNAPSHOT   SNAPSHOT SNAPSHOT
      UNDELIVERED true  NEW_TOPICS NEW_TOPICS NEW_TOPICS SNAPSHOT REWIND
      UNDELIVERED false REFUSE     NEW_TOPICS SNAPSHOT   SNAPSHOT SNAPSHOT
      LOST        true  NEW_TOPICS NEW_TOPICS NEW_TOPICS SNAPSHOT REWIND
      LOST        false NEW_TOPICS NEW_TOPICS SNAPSHOT   SNAPSHOT SNAPSHOT
      SILENT      true  NEW_TOPICS NEW_TOPICS SNAPSHOT   SNAPSHOT REWIND
      SILENT      false REFUSE     NEW_TOPICS SNAPSHOT   SNAPSHOT SNAPSHOT
      STUCK       true  REFUSE     NEW_TOPICS SNAPSHOT   SNAPSHOT REWIND
      STUCK       false REFUSE     NEW_TOPICS SNAPSHOT   SNAPSHOT SNAPSHOT
      UNDECODABLE true  NEW_TOPICS NEW_TOPICS SNAPSHOT   SNAPSHOT REWIND
      UNDECODABLE false REFUSE     REFUSE     REFUSE     REFUSE   REFUSE
      BLOCKED     true  REFUSE     REFUSE     REFUSE     REFUSE   REFUSE
      BLOCKED     false REFUSE     REFUSE     REFUSE     REFUSE   REFUSE
      """;

  @Test
  void everyInputHasTheRemedyOfTheTable() {
    List<String> rows = new ArrayList<>();
    for (Backlog backlog : Backlog.values()) {
      for (boolean canReplay : List.of(true, false)) {
        rows.add(
            Stream.of(Need.values())
                .map(need -> Remedy.choose(need, backlog, canReplay).name())
                .collect(Collectors.joining(" ", backlog + " " + canReplay + " ", "")));
      }
    }
    assertThat(rows).containsExactlyElementsOf(TABLE.replaceAll(" +", " ").lines().toList());
  }
}
