package io.picsou.lab.compare;

import static com.google.common.util.concurrent.Uninterruptibles.getUninterruptibly;

import io.picsou.cli.process.OauthUrls;
import io.picsou.testkit.LocalKafka;
import io.picsou.testkit.LocalKafkaOptions;
import io.picsou.testkit.LocalKafkaOptions.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * The user's brokers or new ones, and the topics that the comparison has created there. Only those
 * are ever deleted. Not thread-safe.
 */
final class KafkaCluster implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  /** Brokers delete the records by themselves if this process is killed with SIGKILL. */
  private static final Duration RETENTION = Duration.ofHours(1);

  /** A topic of the comparison, which closing deletes. */
  record Topic(KafkaCluster cluster, String name) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      cluster.delete(name);
    }
  }

  private final CompareOptions options;
  private final ClientSettings settings;
  private final Consumer<String> progress;

  /** This is null for the user's brokers. */
  private final LocalKafka local;

  private final Admin admin;

  /** Starts brokers in the directory, unless the user has named some. */
  KafkaCluster(
      CompareOptions options, ClientSettings settings, Path directory, Consumer<String> progress)
      throws IOException, InterruptedException {
    this.options = options;
    this.settings = settings;
    this.progress = progress;
    List<Place> places = Collections.nCopies(options.replicationFactor, Place.loopback());
    this.local =
        settings.bootstrap() == null
            ? LocalKafka.start(LocalKafkaOptions.in(directory).at(places))
            : null;
    OauthUrls.allow(settings.connection());
    Map<String, Object> client = client();
    client.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
    client.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS / 2);
    this.admin = Admin.create(client);
  }

  boolean isLocal() {
    return local != null;
  }

  String bootstrap() {
    return isLocal() ? local.bootstrap() : settings.bootstrap();
  }

  ClientSettings settings() {
    return settings;
  }

  /** Returns a new map with the settings by which a client connects. */
  Map<String, Object> client() {
    Map<String, Object> client = new HashMap<>(settings.connection());
    client.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrap());
    return client;
  }

  /** Returns the brokers' process IDs, if the comparison has started them. */
  List<Long> pids() {
    return isLocal() ? local.pids() : List.of();
  }

  void requireAlive() throws IOException {
    if (isLocal()) {
      local.requireAlive();
    }
  }

  /** An interruption waits for the response, because the topic would otherwise be left behind. */
  Topic create(int partitions, int messageBytes) throws IOException {
    String name = options.topicPrefix + "-" + UUID.randomUUID();
    NewTopic topic =
        new NewTopic(name, partitions, (short) options.replicationFactor)
            .configs(
                Map.of(
                    TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, String.valueOf(options.quorum()),
                    TopicConfig.MAX_MESSAGE_BYTES_CONFIG, String.valueOf(messageBytes),
                    TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
                    TopicConfig.RETENTION_MS_CONFIG, String.valueOf(RETENTION.toMillis())));
    try {
      getUninterruptibly(admin.createTopics(List.of(topic)).all());
      return new Topic(this, name);
    } catch (ExecutionException e) {
      requireAlive();
      if (e.getCause() instanceof TimeoutException
          || e.getCause() instanceof TopicExistsException) {
        progress.accept("If the brokers have created topic " + name + ", delete it yourself.");
      }
      String advice =
          e.getCause() instanceof TimeoutException
              ? "Check the address, and that security.protocol=%s matches the listener"
                  .formatted(settings.protocol())
              : "Check --command-config, --topic-prefix and --replication-factor";
      throw new IOException(
          "Cannot create topic %s at %s. %s".formatted(name, bootstrap(), advice), e.getCause());
    }
  }

  private void delete(String topic) throws IOException {
    var deleted = admin.deleteTopics(List.of(topic)).all();
    // Ctrl-C also stops the comparison's own brokers, whose files are deleted anyway.
    if (isLocal()) {
      return;
    }
    try {
      getUninterruptibly(deleted);
    } catch (ExecutionException e) {
      // Ctrl-C or an earlier error would hide the exception.
      progress.accept("Topic " + topic + " is left behind, so delete it yourself.");
      throw new IOException("Cannot delete topic " + topic, e.getCause());
    }
  }

  @Override
  public void close() throws InterruptedException {
    admin.close(Duration.ZERO);
    if (isLocal()) {
      local.kill();
    }
  }
}
