package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.netty.util.internal.PlatformDependent;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.grpc.GrpcFactory;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reconnects links and etcd clients in a JVM that sees many CPUs. */
class LargeHostIT {
  private static final int RECONNECTS = 64;

  @TempDir private Path directory;

  @Test
  void reconnectsKeepNeitherMemoryNorThreads() throws Exception {
    Jvm jvm =
        Jvm.withOwnClassPath(
            List.of(
                "-XX:ActiveProcessorCount=64",
                "-Xmx2g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1"));
    Path result = directory.resolve("result");
    try (ServerProcess child =
        new ServerProcess("the JVM", Host.loopback("large"), directory.resolve("log"))) {
      child.run(
          jvm.command(Reconnects.class.getName(), List.of(result.toString())),
          Duration.ofMinutes(2));
    }
    List<Long> used = Files.readAllLines(result).stream().map(Long::valueOf).toList();
    assertThat(used.get(0)).as("MiB of direct memory").isLessThan(64);
    assertThat(used.get(1)).as("threads").isLessThan(40);
  }

  /** Writes its direct memory and its number of threads to a file. */
  public static final class Reconnects extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
      response.onNext(RangeResponse.getDefaultInstance());
      response.onCompleted();
    }

    public static void main(String[] arguments) throws IOException {
      String address = "127.0.0.1:" + LocalPorts.next();
      ConnectionOptions options = ConnectionOptions.defaults();
      EtcdConfig config =
          EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, address, EtcdConfig.REQUEST_TIMEOUT, "60000"));
      Server server = GrpcFactory.serve(new Reconnects(), address, "the test", options, null, null);
      for (int i = 0; i < RECONNECTS; i++) {
        ManagedChannel link = GrpcFactory.channel(address, options, null);
        KVGrpc.newBlockingStub(link).range(RangeRequest.getDefaultInstance());
        link.shutdownNow();
        try (EtcdMember etcd = new EtcdMember(config, address)) {
          etcd.kv().range(RangeRequest.getDefaultInstance());
        }
      }
      // Which of the two counts Netty's buffers depends on the JDK.
      long bytes =
          Math.max(
              PlatformDependent.usedDirectMemory(),
              ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                  .mapToLong(BufferPoolMXBean::getMemoryUsed)
                  .sum());
      Files.writeString(
          Path.of(arguments[0]),
          (bytes >> 20) + "\n" + ManagementFactory.getThreadMXBean().getThreadCount());
      server.shutdownNow();
    }
  }
}
