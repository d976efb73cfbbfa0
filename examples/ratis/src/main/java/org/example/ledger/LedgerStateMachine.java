package org.example.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** Runs a {@link Ledger} in Ratis, and serves the member's committed log to a reader. */
final class LedgerStateMachine extends BaseStateMachine {
  /** A command with lines of {@code sequence command} from the other group. */
  static final String COPY = "COPY\n";

  /** A command that makes every member record its state at the same index. */
  static final String MARKER = "MARKER";

  /** A query for the entries after a sequence number, as lines of {@code sequence command}. */
  static final String LOG = "LOG ";

  /** The answer to that query if the next entry is purged, and no marker follows it yet. */
  static final String PURGED = "PURGED";

  private static final int MAX_LINES = 500;

  private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

  /** The state at each marker, by Raft index. Ratis's own snapshots differ between members. */
  private final NavigableMap<Long, String> markers = new TreeMap<>();

  private Ledger ledger = new Ledger(0);

  /** Applies a committed command, and answers with the checkpoint. */
  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    String command = command(entry);
    if (command.equals(MARKER)) {
      markers.put(entry.getIndex(), ledger.snapshot());
    } else if (command.startsWith(COPY)) {
      parse(command.substring(COPY.length())).forEach(ledger::copy);
    } else {
      ledger.execute(command);
    }
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.valueOf(Long.toString(ledger.checkpoint())));
  }

  /** Answers a {@link #LOG} query, and any other with the state. */
  @Override
  public synchronized CompletableFuture<Message> query(Message request) {
    String query = request.getContent().toStringUtf8();
    try {
      String answer =
          query.startsWith(LOG)
              ? entriesAfter(Long.parseLong(query.substring(LOG.length())))
              : ledger.snapshot();
      return CompletableFuture.completedFuture(Message.valueOf(answer));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** An entry's sequence number is its Raft index plus 1, because Ratis counts from 0. */
  private String entriesAfter(long sequence) throws IOException {
    RaftLog log = log();
    long applied = getLastAppliedTermIndex().getIndex();
    long index = sequence;
    if (index <= applied && log.get(index) == null) {
      Long marker = markers.ceilingKey(Math.max(index, log.getStartIndex()));
      if (marker == null || log.get(marker) == null) {
        return PURGED;
      }
      index = marker;
    }
    Map<Long, String> entries = new TreeMap<>();
    for (; index <= applied && entries.size() < MAX_LINES; index++) {
      LogEntryProto entry = log.get(index);
      if (entry == null) {
        break;
      }
      entries.put(index + 1, markers.getOrDefault(index, command(entry)));
    }
    return format(entries);
  }

  /**
   * Ratis's own entries, such as configuration changes, become no-ops, so that they leave no gap.
   */
  private static String command(LogEntryProto entry) {
    return entry.hasStateMachineLogEntry()
        ? entry.getStateMachineLogEntry().getLogData().toStringUtf8()
        : "NOOP";
  }

  private RaftLog log() throws IOException {
    return getServer().join().getDivision(getGroupId()).getRaftLog();
  }

  static String format(Map<Long, String> commands) {
    StringBuilder lines = new StringBuilder();
    commands.forEach((number, command) -> lines.append(number + " " + command + "\n"));
    return lines.toString();
  }

  static NavigableMap<Long, String> parse(String lines) {
    NavigableMap<Long, String> commands = new TreeMap<>();
    lines
        .lines()
        .map(line -> line.split(" ", 2))
        .forEach(line -> commands.put(Long.valueOf(line[0]), line[1]));
    return commands;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage disk)
      throws IOException {
    super.initialize(server, group, disk);
    storage.init(disk);
    reinitialize();
  }

  /** Ratis calls this before it installs the leader's snapshot. */
  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().transition(LifeCycle.State.STARTING);
    SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
    if (snapshot != null) {
      String[] parts = Files.readString(snapshot.getFile().getPath()).split("\n", 3);
      ledger = new Ledger(Long.parseLong(parts[0]));
      ledger.execute(parts[1]);
      markers.putAll(parse(parts[2]));
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  /** The snapshot includes the checkpoint, and the markers that are still in the log. */
  @Override
  public synchronized long takeSnapshot() throws IOException {
    markers.headMap(log().getStartIndex()).clear();
    TermIndex last = getLastAppliedTermIndex();
    File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
    try (OutputStream out = new AtomicFileOutputStream(file)) {
      out.write(
          (ledger.checkpoint() + "\n" + ledger.snapshot() + "\n" + format(markers))
              .getBytes(UTF_8));
    }
    FileInfo info = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
    storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, last));
    return last.getIndex();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }
}
