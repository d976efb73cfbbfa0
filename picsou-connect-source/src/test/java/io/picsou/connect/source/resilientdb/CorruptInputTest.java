package io.picsou.connect.source.resilientdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Feeds damaged log files and offsets to their parsers. */
class CorruptInputTest {
  private static final String SCENARIO = "1.12/unsigned";
  private static final String FILE = "log_1798305583282161_1_5_5.log";

  @Property(tries = 500, seed = "1")
  void aDamagedLogYieldsOnlyCommittedBatches(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    byte[] bytes = Files.readAllBytes(Recording.path(SCENARIO + "/replica-4/" + FILE));
    for (int i = random.nextInt(10); i >= 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    Path directory = Files.createTempDirectory("picsou-log");
    Files.write(directory.resolve(FILE), bytes);
    Membership members = new Membership(4, id -> id >= 1 && id <= 4);
    try (ReplicaLog log = new ReplicaLog(directory, members, false)) {
      List<String> read = log.from(1, 1).stream().map(CorruptInputTest::describe).toList();
      assertThat(read).isEqualTo(Recording.expected(SCENARIO).subList(0, read.size()));
    } catch (RsmException e) {
      assertThat(e).hasMessageContainingAll(FILE, "at byte");
    } finally {
      Files.delete(directory.resolve(FILE));
      Files.delete(directory);
    }
  }

  private static String describe(CommittedBatch batch) {
    return batch.sequence() + "\t" + HexFormat.of().formatHex(CommittedBatch.sha256(batch.data()));
  }

  /** Each element says whether a batch is a no-op. */
  @Property(tries = 200, seed = "1")
  void anOffsetRestoresItsHistory(@ForAll @Size(min = 1, max = 10) List<Boolean> noOps) {
    History history = History.at(LogPosition.START);
    for (boolean noOp : noOps) {
      byte[] data = noOp ? new byte[0] : new byte[] {(byte) history.next()};
      history = history.append(CommittedBatch.of(history.next(), data).id());
    }
    assertThat(History.at(new LogPosition(history.last(), history.marks()))).isEqualTo(history);
  }

  @Test
  void namesAWrongFieldOfAnOffset() {
    assertThatThrownBy(() -> History.at(new LogPosition(7, Map.of("first_batch", "bnVsbDc="))))
        .isInstanceOf(RsmException.class)
        .hasMessageContaining("wrong \"first_batch\"");
  }
}
