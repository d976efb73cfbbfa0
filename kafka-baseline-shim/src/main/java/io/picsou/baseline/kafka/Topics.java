package io.picsou.baseline.kafka;

import io.picsou.common.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Validates the log's topic, and creates it if the settings allow that. */
final class Topics implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Topics.class);

  /** Brokers learn of a new topic with a delay, so requests about it are retried. */
  private static final long RETRY_BACKOFF_MILLIS = 100;

  private final CommonSettings settings;
  private final String topic;
  private final Admin admin;
  private final Timer deadline;

  Topics(CommonSettings settings) {
    this.settings = settings;
    this.topic = settings.topic();
    this.deadline = Timer.start(settings.unreachableTimeout());
    int millis = (int) settings.unreachableTimeout().toMillis();
    Map<String, Object> defaults = Map.of(AdminClientConfig.CLIENT_ID_CONFIG, "picsou-shim-admin");
    Map<String, Object> required = Map.of(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, millis);
    this.admin = Admin.create(settings.client(defaults, required));
  }

  /**
   * Ensures that the topic exists and has the right number of partitions.
   *
   * @return the topic's max.message.bytes, or empty if the user may not read it
   * @throws ShimException if the topic is missing or wrong, or Kafka does not respond in time
   */
  static OptionalInt prepare(CommonSettings settings) throws InterruptedException {
    try (Topics topics = new Topics(settings)) {
      Optional<TopicDescription> found = topics.describe();
      if (found.isEmpty()) {
        topics.create();
        found = Optional.of(topics.awaitKnown(topics::description));
      }
      topics.check(found.get().partitions().size());
      return topics.maxMessageBytes();
    }
  }

  private KafkaFuture<TopicDescription> description() {
    return admin.describeTopics(List.of(topic)).topicNameValues().get(topic);
  }

  private Optional<TopicDescription> describe() throws InterruptedException {
    try {
      return Optional.of(get(description()));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return Optional.empty();
      }
      throw refused("be described", e);
    }
  }

  /** An admin request about the topic. */
  interface Request<T> {
    KafkaFuture<T> send();
  }

  /** Retries a request until a broker knows the topic, or the deadline passes. */
  <T> T awaitKnown(Request<T> request) throws InterruptedException {
    while (true) {
      try {
        return get(request.send());
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw refused("be described", e);
        }
        if (deadline.isExpired()) {
          throw unreachable(e.getCause());
        }
      }
      Thread.sleep(RETRY_BACKOFF_MILLIS);
    }
  }

  private void create() throws InterruptedException {
    if (!settings.create()) {
      throw new ShimException(
          "topic %s does not exist: create it with %s partitions, or set %s=true"
              .formatted(topic, settings.partitions().count(), CommonSettings.CREATE));
    }
    NewTopic wanted = new NewTopic(topic, settings.partitions().count(), settings.replication());
    try {
      get(admin.createTopics(List.of(wanted.configs(settings.topicConfigs()))).all());
      LOG.info("created topic {}", wanted);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InvalidReplicationFactorException) {
        throw new ShimException(
            "topic %s cannot be created with %s=%s; set it to at most the number of brokers"
                .formatted(topic, CommonSettings.REPLICATION, settings.replication()),
            e.getCause());
      }
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw refused("be created", e);
      }
    }
  }

  private void check(int partitions) {
    int wanted = settings.partitions().count();
    if (partitions != wanted) {
      throw new ShimException(
          "topic %s has %s partitions, but %s times %s is %s: correct the settings, or name another topic"
              .formatted(
                  topic,
                  partitions,
                  CommonSettings.REPLICAS,
                  CommonSettings.PARTITIONS_PER_REPLICA,
                  wanted));
    }
  }

  private OptionalInt maxMessageBytes() throws InterruptedException {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try {
      var config =
          awaitKnown(() -> admin.describeConfigs(List.of(resource)).values().get(resource));
      return OptionalInt.of(Integer.parseInt(config.get("max.message.bytes").value()));
    } catch (ShimException e) {
      if (e.getCause() instanceof AuthorizationException) {
        LOG.warn("the settings of topic {} may not be read; its size limit is not checked", topic);
        return OptionalInt.empty();
      }
      throw e;
    }
  }

  private <T> T get(KafkaFuture<T> future) throws InterruptedException, ExecutionException {
    try {
      return future.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw unreachable(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof org.apache.kafka.common.errors.TimeoutException) {
        throw unreachable(e.getCause());
      }
      throw e;
    }
  }

  private ShimException refused(String what, ExecutionException e) {
    return new ShimException(
        "topic %s cannot %s: %s".formatted(topic, what, e.getCause().getMessage()), e.getCause());
  }

  private ShimException unreachable(Throwable cause) {
    return unreachable(settings, cause);
  }

  /** Returns the error for a Kafka cluster that does not respond. */
  static ShimException unreachable(CommonSettings settings, Throwable cause) {
    return new ShimException(
        "no answer from Kafka at %s within %s ms (%s): check %s, that the brokers run, and that %ssecurity.protocol matches their listener"
            .formatted(
                settings.bootstrap(),
                settings.unreachableTimeout().toMillis(),
                CommonSettings.UNREACHABLE,
                CommonSettings.BOOTSTRAP,
                CommonSettings.CLIENT_PREFIX),
        cause);
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
