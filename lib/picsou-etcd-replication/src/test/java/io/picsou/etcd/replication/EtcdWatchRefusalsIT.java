package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.RsmException;
import java.nio.file.Path;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches that etcd or this client refuses permanently. No retry helps, so the reader fails. */
@Tag("slow")
class EtcdWatchRefusalsIT {
  @TempDir Path directory;
  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private AbstractThrowableAssert<?, ?> assertRefused(String... settings) {
    try (EtcdLogReader reader =
        EtcdLogReader.open(ReaderRun.config(cluster.endpoint(0), settings), EtcdOffset.START)) {
      return assertThatThrownBy(() -> ReaderRun.entries(reader, 1))
          .isInstanceOfSatisfying(RsmException.class, e -> assertThat(e.retriable()).isFalse());
    }
  }

  @Test
  void aUserWithoutPermissionIsToldToGetARole() {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", cluster.port(0), InsecureChannelCredentials.create())
            .build();
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    for (String user : new String[] {"root", "guest"}) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword("secret").build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
    }
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    channel.shutdownNow();

    assertRefused(EtcdConfig.USER, "guest", EtcdConfig.PASSWORD, "secret")
        .hasMessageContaining("permission denied")
        .hasMessageContaining(EtcdConfig.USER)
        .hasMessageContaining("role");
    assertRefused().hasMessageContaining("user name is empty").hasMessageContaining("etcd.user");
  }

  @Test
  void aRevisionLargerThanTheClientAcceptsNamesTheSetting() {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
      client.put("small", "1");
      client.put("large", "x".repeat(1_200_000));
    }
    assertRefused(EtcdConfig.MAX_MESSAGE, "1048576")
        .hasMessageContaining("etcd.max.message.bytes=1048576")
        .hasMessageContaining("1048576: 1200");
  }
}
