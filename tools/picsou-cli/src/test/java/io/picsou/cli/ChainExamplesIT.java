package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.connect.source.algorand.FakeAlgod;
import io.picsou.connect.source.algorand.MadeChain;
import io.picsou.connect.source.algorand.OtherVotes;
import io.picsou.connect.source.resilientdb.FakeReplica;
import io.picsou.connect.source.resilientdb.MadeBatches;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogReader;
import io.picsou.testkit.TcpProxy;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files in examples/algorand and examples/resilientdb, with those of a link in examples/file:
 * two nodes are read, and two receivers write log files. Connections to the nodes are cut, and the
 * command is stopped in between.
 */
@Tag("slow")
class ChainExamplesIT {
  private static final Path EXAMPLES = Path.of("..", "..", "examples");
  private static final int CUT_BYTES = 40_000;

  @TempDir private Path directory;
  private final Map<String, String> places = new HashMap<>();

  @BeforeEach
  void findPorts() throws IOException {
    List<Integer> ports = LocalPorts.next(2);
    places.put("127.0.0.1:7400", "127.0.0.1:" + ports.get(0));
    places.put("127.0.0.1:7401", "127.0.0.1:" + ports.get(1));
  }

  /** Runs the command until it is idle. */
  private void run(String example) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("run", "--until-idle=3"));
    arguments.addAll(List.of("--offsets", directory.resolve("offsets").toString()));
    arguments.addAll(adapted(EXAMPLES.resolve(example), "*"));
    arguments.addAll(adapted(EXAMPLES.resolve("file"), "{a-*-sink,b-*}.properties"));
    StringWriter err = new StringWriter();
    int exitCode =
        Picsou.commandLine()
            .setOut(new PrintWriter(new StringWriter(), true))
            .setErr(new PrintWriter(err, true))
            .execute(arguments.toArray(String[]::new));
    assertThat(exitCode).as(err.toString()).isZero();
  }

  private List<String> adapted(Path folder, String names) throws IOException {
    List<String> files = new ArrayList<>();
    try (DirectoryStream<Path> examples = Files.newDirectoryStream(folder, names)) {
      for (Path example : examples) {
        String text =
            Files.readString(example).replace("file.path=", "file.path=" + directory + "/");
        for (Map.Entry<String, String> place : places.entrySet()) {
          text = text.replace(place.getKey(), place.getValue());
        }
        files.add(Files.writeString(directory.resolve(example.getFileName()), text).toString());
      }
    }
    return files;
  }

  private void assertReceived(int last, IntFunction<byte[]> payload) throws InterruptedException {
    for (String receiver : List.of("b-0.log", "b-1.log")) {
      List<Entry> entries = new ArrayList<>();
      try (FileLogReader log = FileLogReader.open(directory.resolve(receiver), 0)) {
        for (Frame run = log.read(1 << 20, Duration.ZERO);
            run != null;
            run = log.read(1 << 20, Duration.ZERO)) {
          entries.addAll(run.entries());
        }
      }
      assertThat(entries).as(receiver).hasSize(last);
      for (Entry entry : entries) {
        assertThat(entry.payload())
            .as("%s, entry %d", receiver, entry.sequence())
            .isEqualTo(payload.apply((int) entry.sequence()));
      }
    }
  }

  @Test
  void algorand() throws Exception {
    MadeChain chain = MadeChain.of(1, 300);
    List<byte[]> answers = chain.answers();
    int last = answers.size() - 1;
    try (FakeAlgod one = FakeAlgod.start(answers, last / 2);
        FakeAlgod two = FakeAlgod.start(OtherVotes.of(answers), last / 2);
        TcpProxy proxy = TcpProxy.to(one.port(), 1)) {
      proxy.cutAfter(CUT_BYTES);
      places.put("http://127.0.0.1:8080", proxy.endpoint());
      places.put("http://127.0.0.1:8081", two.endpoint());
      run("algorand");
      assertReceived(last / 2, chain::block);

      one.moveTo(last);
      two.moveTo(last);
      two.cutShort(2);
      run("algorand");
      assertReceived(last, chain::block);
      assertThat(proxy.cuts()).isPositive();
    }
  }

  @Test
  void resilientDb() throws Exception {
    try (FakeReplica one = FakeReplica.start();
        FakeReplica two = FakeReplica.start()) {
      places.put("127.0.0.1:10001", one.settings().get("resilientdb.endpoint"));
      places.put("127.0.0.1:10002", two.settings().get("resilientdb.endpoint"));
      for (int first = 1; first <= 501; first += 500) {
        one.execute(1, first, first + 499);
        two.execute(1, first, first + 499);
        one.cutShort(2);
        run("resilientdb");
        int last = first + 499;
        List<ByteBuffer> payloads = MadeBatches.payloads(1, last);
        assertReceived(last, sequence -> payloads.get(sequence - 1).array());
      }
    }
  }
}
