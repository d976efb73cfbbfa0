package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.runner.ReplayIndex.Position;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.junit.jupiter.api.Test;

/** A scan counts as progress for {@code --give-up}, but only while it advances. */
class RotationScanTest {
  private static final int LINES_PER_FILE = 10;

  private final Topic topic = new Topic("t", 0, "a", PipelineOptions.of(Path.of("unused")));

  /** The topic's activity at each poll of the last scan. */
  private final List<Long> activities = new ArrayList<>();

  private long unreadableLine = Long.MAX_VALUE;

  @Test
  void aScanOfEarlierFilesCountsAsActivityToo() throws InterruptedException {
    assertThat(scan(50, 75)).containsExactly(after(50), after(60), after(70));
    assertThat(activities).hasSize(25).doesNotHaveDuplicates();

    assertThat(scan(10, 25)).containsExactly(after(10), after(20));
    assertThat(activities).hasSize(15).doesNotHaveDuplicates();
  }

  @Test
  void anAttemptThatFailsAtTheSameLineAgainIsNoActivity() {
    unreadableLine = 20;
    assertThatThrownBy(() -> scan(10, 25)).isInstanceOf(RetriableException.class);
    long afterFirstAttempt = topic.activity();

    assertThatThrownBy(() -> scan(10, 25)).isInstanceOf(RetriableException.class);
    assertThat(activities).hasSize(10).containsOnly(afterFirstAttempt);
  }

  private List<Position> scan(long from, long to) throws InterruptedException {
    activities.clear();
    return RotationScan.fileEnds(topic, new RotatedLog(), after(from), after(to));
  }

  private static Position after(long line) {
    long first = line - (line - 1) % LINES_PER_FILE;
    return new Position(
        line, Map.of(), Map.of("seq", line, "first", first, "position", line - first + 1));
  }

  private final class RotatedLog implements Replay.Source {
    @Override
    public boolean isStarting() {
      return false;
    }

    @Override
    public Optional<String> fingerprint() {
      return Optional.empty();
    }

    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Override
    public SourceTask startAt(Position position) {
      return new LineTask(position.next());
    }
  }

  /** Returns one line in each poll. */
  private final class LineTask extends SourceTask {
    private long line;

    LineTask(long after) {
      line = after;
    }

    @Override
    public List<SourceRecord> poll() {
      activities.add(topic.activity());
      line++;
      if (line == unreadableLine) {
        throw new RetriableException("the disk has failed");
      }
      return List.of(new SourceRecord(Map.of(), after(line).offset(), "t", null, null));
    }

    @Override
    public void start(Map<String, String> settings) {}

    @Override
    public void stop() {}

    @Override
    public String version() {
      return "1";
    }
  }
}
