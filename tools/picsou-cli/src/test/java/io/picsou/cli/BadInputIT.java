package io.picsou.cli;

import static io.picsou.cli.FileLink.DAMAGED;
import static io.picsou.cli.FileLink.ENTRIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Damaged files, wrong settings and missing peers each produce the message that
 * docs/troubleshooting.md quotes. Everything deliverable is delivered, and nothing hangs. The links
 * that survive their fault share one process, which also shows that none blocks the others. The
 * tests run concurrently, because they mostly wait.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class BadInputIT {
  private static final Path DOCUMENT = Path.of("..", "..", "docs", "troubleshooting.md");

  @TempDir private static Path shared;
  private static QuotedMessages messages;
  private static FileLink halfDamaged;
  private static FileLink damaged;
  private static FileLink torn;
  private static FileLink otherLink;
  private static FileLink otherCluster;
  private static FileLink twins;
  private static PicsouProcess all;

  @TempDir private Path directory;

  @BeforeAll
  static void startLinks() throws IOException {
    messages = new QuotedMessages(DOCUMENT);
    halfDamaged = new FileLink(shared, "half-damaged");
    halfDamaged.damage(0);
    damaged = new FileLink(shared, "all-damaged");
    damaged.damage(0);
    damaged.damage(1);
    torn = new FileLink(shared, "torn");
    torn.tear("a", 0);
    otherLink = new FileLink(shared, "other-link");
    otherLink.set("a-1-sink", "picsou.link.id", "another");
    otherCluster = new FileLink(shared, "other-cluster");
    otherCluster.set("a-1-sink", "picsou.receiving.cluster", "c");
    twins = new FileLink(shared, "twins");
    twins.set("a-1-sink", "picsou.replica.id", "0");
    all = run(shared, List.of(halfDamaged, damaged, torn, otherLink, otherCluster, twins));
  }

  @AfterAll
  static void nothingElseHasFailedAndEveryQuotedMessageWasSeen() throws Exception {
    try (PicsouProcess run = all) {
      assertThat(run.stop()).isEqualTo(1);
      messages.assertSeen("these connectors have failed", run.output());
      String last = run.output().strip().replaceFirst("(?s).*for the reasons above: ", "");
      assertThat(last.split(", "))
          .containsExactlyInAnyOrder(
              "half-damaged-a-0-source", "all-damaged-a-0-source", "all-damaged-a-1-source");
    }
    messages.assertAllSeen();
  }

  private static PicsouProcess run(Path directory, List<FileLink> links, String... options)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("run", "--offsets=offsets"));
    arguments.addAll(List.of(options));
    for (FileLink link : links) {
      arguments.addAll(link.files());
    }
    return PicsouProcess.start(directory, arguments);
  }

  private static void awaitOutput(String text) {
    all.awaitThat("'" + text + "'", () -> all.output().contains(text));
  }

  @Test
  void entriesBeforeADamagedRecordAreDeliveredThoughBothLogsAreDamaged() throws Exception {
    damaged.awaitDelivered(all, DAMAGED - 1, DAMAGED - 1);
    awaitOutput("all-damaged-a-0-source failed: ");
    awaitOutput("all-damaged-a-1-source failed: ");
    assertThat(all.output()).contains("record " + DAMAGED + " at byte");
    messages.assertSeen("is damaged: record", all.output());
  }

  @Test
  void aReplicaWithADamagedLogDoesNotBlockOthers() {
    halfDamaged.awaitDelivered(all, ENTRIES, ENTRIES);
    awaitOutput("half-damaged-a-0-source failed: ");
  }

  @Test
  void aTornTailIsWaitedForAtTheSource() throws Exception {
    torn.awaitDelivered(all, ENTRIES, ENTRIES);
    awaitOutput("torn tail");
    messages.assertSeen("ends in a torn tail", all.output());
  }

  @Test
  void aPeerOfAnotherLinkIsRefusedAndDoesNotBlockOthers() throws Exception {
    assertRefusedAndAllDelivered(otherLink, "picsou.link.id differs");
  }

  @Test
  void aPeerOfAnotherClusterIsRefusedAndDoesNotBlockOthers() throws Exception {
    assertRefusedAndAllDelivered(otherCluster, "picsou.receiving.cluster differs");
  }

  private static void assertRefusedAndAllDelivered(FileLink link, String words) throws Exception {
    link.awaitDelivered(all, ENTRIES, ENTRIES);
    awaitOutput(words);
    messages.assertSeen(words, all.output());
  }

  @Test
  void theSecondOfTwoReplicasWithOneIdIsRefused() throws Exception {
    awaitOutput("refused: sender 0 is connected already");
    messages.assertSeen("is connected already", all.output());
  }

  @Test
  void aTargetThatLostAcknowledgedEntriesIsReportedAndDoesNotBlockOthers() throws Exception {
    FileLink link = new FileLink(directory, "link");
    try (PicsouProcess run = run(directory, List.of(link), "--until-idle=2")) {
      link.awaitDelivered(run, ENTRIES, ENTRIES);
      assertThat(run.awaitEnd()).isZero();
    }
    link.tear("b", 0);
    link.append(0, ENTRIES + 1, ENTRIES + 10);
    link.append(1, ENTRIES + 1, ENTRIES + 10);
    try (PicsouProcess run = run(directory, List.of(link))) {
      link.awaitDelivered(run, ENTRIES - 1, ENTRIES + 10);
      run.awaitThat("a failure", () -> run.output().contains("link-b-0-sink failed: "));
      assertThat(run.stop()).isEqualTo(1);
      messages.assertSeen("cut off a torn tail", run.output());
      messages.assertSeen("which is confirmed and gone", run.output());
    }
    Files.delete(directory.resolve("offsets"));
    try (PicsouProcess run = run(directory, List.of(link))) {
      link.awaitDelivered(run, ENTRIES + 10, ENTRIES + 10);
      assertThat(run.stop()).isZero();
    }
  }

  /** Senders without receivers, receivers without senders, and a source without its log. */
  @Test
  void unreachablePeersAndLogsAreReportedAfterTheTimeout() throws Exception {
    FileLink senders = new FileLink(directory, "senders").without("b");
    FileLink receivers = new FileLink(directory, "receivers").without("a");
    FileLink etcd = new FileLink(directory, "etcd").without("a").without("b");
    String nobody = "http://127.0.0.1:" + LocalPorts.next();
    etcd.add("source", "source.EtcdSource", "topic=t", "rsm.id=a", "etcd.endpoints=" + nobody);
    etcd.add("sink", "sink.FileSink", "topics=t", "file.path=" + etcd.log("b", 0));
    List<FileLink> links = List.of(senders, receivers, etcd);
    try (PicsouProcess run = run(directory, links, "--until-idle=1", "--give-up=15")) {
      assertThat(run.awaitEnd()).isEqualTo(1);
      messages.assertSeen("not reachable", run.output());
      messages.assertSeen("that are not confirmed", run.output());
      messages.assertSeen("cannot read its log", run.output());
      assertThat(run.output())
          .contains("senders-a-0-sink has " + ENTRIES + " records")
          .contains("etcd-source cannot read its log: etcd member " + nobody)
          .contains("receivers-b-0-source cannot read its log: no sender of link receivers has");
    }
  }

  @Test
  void aFileInAnotherEncodingIsNamedWithItsLine() throws Exception {
    Path file = directory.resolve("latin1.properties");
    Files.write(file, "topic=t\nname=caf\u00e9\n".getBytes(StandardCharsets.ISO_8859_1));
    try (PicsouProcess run = PicsouProcess.start(directory, List.of("run", file.toString()))) {
      assertThat(run.awaitEnd()).isEqualTo(2);
      messages.assertSeen("save it as UTF-8", run.output());
    }
  }

  @Test
  void allInvalidSettingsAreReportedTogetherAtTheStart() throws Exception {
    FileLink link = new FileLink(directory, "link");
    link.set("a-0-sink", "picsou.sending.u", "2");
    link.set("a-1-source", "file.pth", "x");
    link.unset("b-0-sink", "file.path");
    link.set("b-1-source", "connector.class", "PicsouSauce");
    try (PicsouProcess run = run(directory, List.of(link))) {
      assertThat(run.awaitEnd()).isEqualTo(2);
      messages.assertSeen("need a total stake of", run.output());
      messages.assertSeen("Unknown setting", run.output());
      messages.assertSeen("Missing required configuration", run.output());
      messages.assertSeen("these connectors are installed", run.output());
      assertThat(link.log("b", 1)).doesNotExist();
    }
  }
}
