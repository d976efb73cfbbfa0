package org.example.ledger;

import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * The groups a and b on this machine, and the link between them.
 *
 * @param directory holds the Raft logs and the connector files
 * @param ports those of the six members, and then those of the three receivers
 */
record Sites(Path directory, List<String> ports) {
  static final List<String> MEMBERS = List.of("a0", "a1", "a2", "b0", "b1", "b2");

  /** Reads the ports from a directory. The first call chooses free ones. */
  static Sites in(Path directory) throws IOException {
    Path file = Files.createDirectories(directory).resolve("ports");
    if (!Files.exists(file)) {
      Set<String> free = new TreeSet<>();
      while (free.size() < 9) {
        // Outgoing connections may take higher ports before the servers have started.
        int port = ThreadLocalRandom.current().nextInt(20_000, 30_000);
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
          free.add(Integer.toString(socket.getLocalPort()));
        } catch (BindException e) {
          // The port is in use, so try another one.
        }
      }
      Files.write(file, free);
    }
    return new Sites(directory, Files.readAllLines(file));
  }

  /** Returns the addresses of a member's group. */
  String group(String member) {
    return member.startsWith("a") ? addresses("a", 0) : addresses("b", 3);
  }

  private String addresses(String prefix, int firstPort) {
    return IntStream.range(0, 3)
        .mapToObj(i -> prefix + i + "@127.0.0.1:" + ports.get(firstPort + i))
        .collect(Collectors.joining(","));
  }

  RaftServer start(String member) throws IOException {
    File storage = directory.resolve(member).toFile();
    RaftProperties settings = new RaftProperties();
    GrpcConfigKeys.Server.setHost(settings, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(settings, Integer.parseInt(ports.get(MEMBERS.indexOf(member))));
    RaftServerConfigKeys.setStorageDir(settings, List.of(storage));
    RaftServerConfigKeys.Rpc.setTimeoutMin(settings, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(settings, TimeDuration.valueOf(4, TimeUnit.SECONDS));
    // With these settings, even a short log is purged at every snapshot.
    RaftServerConfigKeys.Log.setSegmentSizeMax(settings, SizeInBytes.valueOf("2KB"));
    RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(settings, true);
    RaftServerConfigKeys.Snapshot.setCreationGap(settings, 1);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(member))
            .setGroup(GroupClient.group(group(member)))
            .setProperties(settings)
            .setOption(storage.exists() ? StartupOption.RECOVER : StartupOption.FORMAT)
            .setStateMachine(new LedgerStateMachine())
            .build();
    server.start();
    return server;
  }

  /** Writes the files of the twelve connectors, two for each member. */
  List<Path> writeConnectors() throws IOException {
    List<Path> files = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      String a = "a" + i;
      String b = "b" + i;
      String link =
          """
          picsou.link.id=a-to-b
          picsou.replica.id=%s
          picsou.sending.cluster=a
          picsou.sending.replicas=0,1,2
          picsou.receiving.cluster=b
          picsou.receiving.replicas=%s
          """
              .formatted(i, addresses("", 6));
      files.add(
          write(
              a + "-read",
              "RsmSource",
              "topic=" + a,
              "rsm.id=a",
              "reader.class=" + RatisReader.class.getName(),
              "reader.group=" + group(a),
              "reader.member=" + a));
      files.add(write(a + "-send", "PicsouSink", "topics=" + a, link));
      files.add(write(b + "-receive", "PicsouSource", "topic=" + b, link));
      files.add(
          write(
              b + "-apply",
              "RsmSink",
              "topics=" + b,
              "applier.class=" + RatisApplier.class.getName(),
              "applier.group=" + group(b)));
    }
    return files;
  }

  private Path write(String name, String connector, String... settings) throws IOException {
    List<String> lines = new ArrayList<>(List.of("name=" + name, "connector.class=" + connector));
    lines.add("key.converter=ByteArrayConverter");
    lines.add("value.converter=ByteArrayConverter");
    lines.addAll(List.of(settings));
    return Files.write(directory.resolve(name + ".properties"), lines);
  }
}
