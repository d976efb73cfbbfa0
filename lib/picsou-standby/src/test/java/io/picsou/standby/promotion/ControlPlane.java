package io.picsou.standby.promotion;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.picsou.common.local.BoundProcess;
import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.InstalledProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A real kube-apiserver and kube-controller-manager on loopback; {@code scripts/install.sh
 * kubernetes} brings the programs. Not thread-safe.
 */
final class ControlPlane implements AutoCloseable {
  private static final Duration START = Duration.ofMinutes(2);

  private final Path directory;
  private final int port = LocalPorts.next();
  private Process apiServer;
  private Process controllers;

  ControlPlane(Path directory) throws Exception {
    this.directory = Files.createDirectories(directory);
    X509Bundle identity =
        new CertificateBuilder()
            .subject("CN=api")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .rsa2048()
            .buildSelfSigned();
    String token = UUID.randomUUID().toString();
    Files.writeString(file("cert"), identity.getCertificatePEM());
    Files.writeString(file("key"), identity.getPrivateKeyPEM());
    Files.writeString(file("tokens"), token + ",admin,1,system:masters\n");
    Files.writeString(
        file("kubeconfig"),
        """
        {"apiVersion": "v1", "kind": "Config", "current-context": "c",
         "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
         "clusters": [{"name": "c", "cluster":
           {"server": "https://127.0.0.1:%s", "certificate-authority": "%s"}}],
         "users": [{"name": "u", "user": {"token": "%s"}}]}
        """
            .formatted(port, file("cert"), token));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private static List<String> command(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(InstalledProgram.find("kubernetes", program).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Starts the API server, always at the same address, and waits until it is ready.
   *
   * @param name its address in the Endpoints of the service kubernetes; nothing connects to it
   */
  void startApiServer(String etcd, String name) throws IOException {
    apiServer =
        BoundProcess.start(
            command(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                "--advertise-address=" + name,
                "--external-hostname=127.0.0.1",
                "--tls-cert-file=" + file("cert"),
                "--tls-private-key-file=" + file("key"),
                "--token-auth-file=" + file("tokens"),
                "--service-account-key-file=" + file("key"),
                "--service-account-signing-key-file=" + file("key"),
                "--service-account-issuer=https://127.0.0.1",
                "--service-cluster-ip-range=10.0.0.0/24",
                "--disable-admission-plugins=ServiceAccount"),
            file("api-" + name + ".log"));
    await()
        .atMost(START)
        .pollInterval(Duration.ofMillis(500))
        .failFast(() -> !apiServer.isAlive())
        .ignoreExceptionsInstanceOf(IllegalStateException.class)
        .until(() ->
            kubectl("get", "--raw", "/readyz").equals("ok")
                && !kubectl("get", "namespace", "default").isEmpty());
  }

  /** Without leader election they outlive a failover, as kubelets and many operators do. */
  void startControllers() throws IOException {
    controllers =
        BoundProcess.start(
            command(
                "kube-controller-manager",
                "--kubeconfig=" + file("kubeconfig"),
                "--secure-port=0",
                "--bind-address=127.0.0.1",
                "--leader-elect=false",
                "--controllers=deployment,replicaset"),
            file("controllers.log"));
  }

  void killApiServer() throws InterruptedException {
    apiServer.destroyForcibly().waitFor();
  }

  /** What kubectl prints; throws an {@link IllegalStateException} if it fails. */
  String kubectl(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        command(
            "kubectl",
            "--kubeconfig=" + file("kubeconfig"),
            "--cache-dir=" + file("cache"),
            "--request-timeout=20s");
    command.addAll(List.of(arguments));
    Process process =
        BoundProcess.builder(command).redirectError(file("kubectl.log").toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(
          List.of(arguments) + ": " + Files.readString(file("kubectl.log")));
    }
    return output.strip();
  }

  @Override
  public void close() {
    for (Process process : new Process[] {controllers, apiServer}) {
      if (process != null) {
        process.destroyForcibly().onExit().join();
      }
    }
  }
}
