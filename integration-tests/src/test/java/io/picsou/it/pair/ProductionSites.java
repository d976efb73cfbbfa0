package io.picsou.it.pair;

import static io.picsou.it.pair.ThreeHosts.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.picsou.common.local.LocalPorts;
import io.picsou.common.tls.PemFile;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.UnreachableException;
import io.picsou.standby.pair.rest.WorkerAddress;
import io.picsou.testkit.Host;
import io.picsou.testkit.KafkaBrokers;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;

/**
 * Runs the files of examples/production on the loopback interface, with local paths and addresses.
 * To fit a small machine, the sides share three brokers and three workers. Not thread-safe.
 */
final class ProductionSites implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String WORKER = "org.apache.kafka.connect.cli.ConnectDistributed";

  /** Creates what the guide expects of the user: the certificates of etcd and of the brokers. */
  private static final String SERVER_CERTIFICATES =
      """
      cd "$0"
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=servers -keyout etcd-ca.key -out etcd-ca.pem
      cp etcd-ca.pem kafka-ca.pem
      echo subjectAltName=IP:127.0.0.1,DNS:localhost >server.ext
      for name in server etcd-client root; do
        openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=$name -keyout $name.key -out $name.csr
        openssl x509 -req -in $name.csr -CA etcd-ca.pem -CAkey etcd-ca.key -CAcreateserial -days 365 -extfile server.ext -out $name.pem
      done
      openssl pkcs12 -export -in server.pem -inkey server.key -passout pass:secret -out server.p12
      """;

  private final Path directory;
  private final Path secrets;
  private final ProductionScripts scripts;
  private final KafkaBrokers brokers;
  private final Closer servers = Closer.create();

  /** The local replacement of each path and address in the examples. */
  private final Map<String, String> replacements = new HashMap<>();

  ProductionSites(Path directory) {
    this.directory = directory;
    scripts = new ProductionScripts(directory);
    secrets = directory.resolve("secrets");
    replacements.put("/etc/picsou", secrets.toString());
    brokers =
        new KafkaBrokers(directory, ThreeHosts.hosts("broker"), KafkaJvm.USUAL.withHeap("320m"));
    servers.register(brokers::close);
  }

  void createSecrets() throws IOException, InterruptedException {
    scripts.run("create-secrets.sh", secrets.toString(), "localhost", "localhost");
    scripts.exec(List.of("bash", "-ec", SERVER_CERTIFICATES, secrets.toString()));
  }

  void shortenOperatorCertificate() throws IOException, InterruptedException {
    String command =
        "cd \"$0\"; openssl x509 -req -in operator.csr -CA operator-ca.pem -CAkey operator-ca.key -days 29 -out operator.pem";
    scripts.exec(List.of("bash", "-ec", command, secrets.toString()));
  }

  void renewCertificates() throws IOException, InterruptedException {
    scripts.run("renew-certificates.sh", secrets.toString());
  }

  /** Returns whether the REST API of site A serves a client with one of the certificates. */
  boolean admits(String certificate) throws InterruptedException {
    WorkerAddress worker =
        WorkerAddress.parse("https://" + replacements.get("worker-a0.example.com:8083"));
    RestSecurity login =
        new RestSecurity(
            null, pem("rest-ca.pem"), pem(certificate + ".pem"), pem(certificate + ".key"));
    try {
      return new ConnectClient(List.of(worker), login, TIMEOUT)
          .send(ConnectClient.Request.get("/connectors"))
          .isSuccess();
    } catch (UnreachableException e) {
      return false;
    }
  }

  private PemFile pem(String name) {
    return new PemFile(name, secrets.resolve(name));
  }

  /** Returns a client that logs in as the user {@code app}. */
  EtcdClient application(EtcdCluster cluster) {
    return new EtcdClient(
        cluster.endpoint(0),
        Map.of(
            "etcd.ssl.ca.path",
            secret("etcd-ca.pem"),
            "etcd.ssl.certificate.path",
            secret("etcd-client.pem"),
            "etcd.ssl.key.path",
            secret("etcd-client.key"),
            "etcd.user",
            "app",
            "etcd.password",
            "secret",
            "etcd.request.timeout.ms",
            "60000"));
  }

  /** Starts a side's cluster. Its own clients are root, by the name in their certificate. */
  EtcdCluster startEtcd(String side) throws IOException {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--client-cert-auth",
                "--bcrypt-cost=4",
                "--trusted-ca-file=" + secret("etcd-ca.pem"),
                "--cert-file=" + secret("server.pem"),
                "--key-file=" + secret("server.key")));
    Properties variables = example("etcd.env");
    for (String name : variables.stringPropertyNames()) {
      String flag = name.replace("ETCD_", "--").replace('_', '-').toLowerCase(Locale.ROOT);
      flags.add(flag + "=" + variables.getProperty(name));
    }
    Map<String, String> root =
        Map.of(
            "etcd.ssl.ca.path", secret("etcd-ca.pem"),
            "etcd.ssl.certificate.path", secret("root.pem"),
            "etcd.ssl.key.path", secret("root.key"));
    EtcdCluster cluster =
        EtcdCluster.start(directory.resolve(side), HOSTS, root, flags.toArray(String[]::new));
    servers.register(cluster::close);
    for (int i = 0; i < HOSTS; i++) {
      replacements.put("https://" + side + i + ".example.com:2379", cluster.endpoint(i));
    }
    return cluster;
  }

  void createUser(EtcdCluster cluster) throws IOException, InterruptedException {
    scripts.run(
        "create-etcd-user.sh",
        secret("secrets.properties"),
        "--endpoints=" + cluster.endpoint(0),
        "--cacert=" + secret("etcd-ca.pem"),
        "--cert=" + secret("root.pem"),
        "--key=" + secret("root.key"),
        "--dial-timeout=30s",
        "--command-timeout=30s");
  }

  void startBrokers() throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(ThreeHosts.BROKER_SETTINGS);
    // PLAINTEXT is only the name that the test kit gives to the clients' listener.
    settings.put("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    settings.put("ssl.keystore.type", "PKCS12");
    settings.put("ssl.keystore.location", secret("server.p12"));
    settings.put("ssl.keystore.password", "secret");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", secret("kafka-ca.pem"));
    brokers.configure(settings);
    brokers.format();
    brokers.start();
    brokers.awaitListening();
    try (Admin admin = admin()) {
      await("all brokers have joined")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .failFast(brokers::requireAlive)
          .ignoreExceptions()
          .until(() -> admin.describeCluster().nodes().get().size() == HOSTS);
    }
  }

  Admin admin() {
    return Admin.create(
        Map.of(
            "bootstrap.servers",
            brokers.bootstrap(),
            "security.protocol",
            "SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            secret("kafka-ca.pem")));
  }

  /** Starts plain processes, because the workers of the test kit serve no HTTPS. */
  void startWorkers() throws IOException, InterruptedException {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    replacements.put("/opt/connect/plugins", plugins.toString());
    List<ServerProcess> workers = new ArrayList<>();
    for (int i = 0; i < HOSTS; i++) {
      String address = "localhost:" + LocalPorts.next();
      replacements.put("worker-a" + i + ".example.com:8083", address);
      replacements.put("worker-b" + i + ".example.com:8083", address);
      Path file = write("worker" + i + ".properties", workerSettings(address));
      ServerProcess worker = process("worker" + i);
      servers.register(worker::close);
      worker.start(KafkaJvm.USUAL.withHeap("384m").command(WORKER, List.of(file.toString())));
      workers.add(worker);
    }
    for (ServerProcess worker : workers) {
      worker.await(
          TIMEOUT,
          () -> {
            String log = Files.readString(worker.log());
            return log.contains("Finished starting connectors")
                && log.contains("REST resources initialized");
          });
    }
  }

  private Properties workerSettings(String address) throws IOException {
    Properties settings = example("worker.properties");
    settings.setProperty("listeners", settings.getProperty("listeners").replace(":8083", address));
    settings.setProperty("rest.advertised.host.name", "localhost");
    settings.setProperty("bootstrap.servers", brokers.bootstrap());
    // These only shorten the start.
    settings.setProperty("plugin.discovery", "service_load");
    settings.setProperty("offset.storage.partitions", "1");
    settings.setProperty("status.storage.partitions", "1");
    return settings;
  }

  Path writePairFile() throws IOException {
    Properties settings = example("pair.properties");
    for (String side : List.of("a", "b")) {
      int first = LocalPorts.range(HOSTS);
      String ports = "127.0.0.1:" + first + "-" + (first + HOSTS - 1);
      settings.setProperty(side + ".picsou.receiving.places", ports);
      settings.setProperty(side + ".picsou.listen", ports);
    }
    return write("pair.properties", settings);
  }

  private Properties example(String name) throws IOException {
    String text = Files.readString(ProductionScripts.EXAMPLES.resolve(name));
    for (Map.Entry<String, String> each : replacements.entrySet()) {
      text = text.replace(each.getKey(), each.getValue());
    }
    Properties settings = new Properties();
    settings.load(new StringReader(text));
    return settings;
  }

  private Path write(String name, Properties settings) {
    assertThat(settings.toString()).as("all addresses are local").doesNotContain("example.com");
    Path file = directory.resolve(name);
    TestFiles.write(file, settings);
    return file;
  }

  private String secret(String name) {
    return secrets.resolve(name).toString();
  }

  private ServerProcess process(String name) {
    return new ServerProcess(name, Host.loopback(name), directory.resolve(name + ".log"));
  }

  @Override
  public void close() throws IOException {
    servers.close();
  }
}
