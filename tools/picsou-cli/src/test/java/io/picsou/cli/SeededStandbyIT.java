package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** New connectors replicate a trimmed log over a link. */
@Tag("slow")
class SeededStandbyIT {
  @TempDir private Path directory;

  private FileLink trimmedLink(long firstOfReplica1) throws IOException {
    FileLink link = new FileLink(directory, "l");
    for (int i = 0; i < 2; i++) {
      Path log = link.log("a", i);
      Files.move(log, link.log("b", i));
      try (FileLogAppender segments = FileLogAppender.open(log, 10_000)) {
        segments.append(
            Frame.of(
                LongStream.rangeClosed(1, 600).mapToObj(k -> Entry.of(k, new byte[200])).toList()));
      }
      LogFiles.trim(log, i == 0 ? 200 : firstOfReplica1, 0);
    }
    return link;
  }

  private PicsouProcess run(FileLink link) throws IOException {
    List<String> command = new ArrayList<>(List.of("run", "--until-failure"));
    command.addAll(link.files());
    return PicsouProcess.start(directory, command);
  }

  @ParameterizedTest
  @CsvSource({"200, false", "400, true"})
  void aCopyIsContinued(long firstOfReplica1, String packed) throws Exception {
    FileLink link = trimmedLink(firstOfReplica1);
    List.of("a-0-source", "a-1-source", "b-0-source")
        .forEach(each -> link.set(each, "records.packed", packed));
    for (long last = 600; last <= 601; last++) {
      try (PicsouProcess process = run(link)) {
        link.awaitDelivered(process, last, last);
        process.stop();
      }
      link.append(0, last + 1, last + 1);
      link.append(1, last + 1, last + 1);
    }
  }

  @Test
  void anEmptyTargetFails() throws Exception {
    FileLink link = trimmedLink(200);
    Files.delete(link.log("b", 1));
    try (PicsouProcess process = run(link)) {
      assertThat(process.awaitEnd(Duration.ofSeconds(60))).isOne();
      assertThat(process.output()).contains("a copy of the log's directory");
    }
    assertThat(LogFiles.verify(link.log("b", 1)).entries()).isZero();
  }
}
