package io.picsou.lab.bench.compare;

import io.picsou.baseline.kafka.ConsumerSettings;
import io.picsou.baseline.kafka.ProducerSettings;
import io.picsou.lab.bench.replica.ReplicaKind;
import io.picsou.lab.bench.replica.RolePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The Kafka baseline, with a plain Kafka client at every replica and a cluster of brokers between
 * them (docs/kafka-baseline.md). Each link gets a new topic in every run.
 */
record KafkaContender() implements Contender {
  static final String NAME = "KAFKA";

  /** Settings with this prefix are passed to the Kafka clients, without the prefix. */
  private static final String CLIENT_PREFIX = "kafka.";

  private static final String BOOTSTRAP = "bootstrap.servers";
  private static final String TOPIC = "topic";
  private static final String REPLICAS = "replicas";

  private static final String PARTITIONS_PER_REPLICA = "partitions.per.replica";

  /** Kafka compresses each batch alone, so a backlog of real data needs large ones. */
  private static final int COMPRESSED_BATCH_BYTES = 1 << 20;

  /** About one batch of consecutive entries, which compress better than every ninth one. */
  private static final int COMPRESSED_STRIPE_ENTRIES = 512;

  /** Five large batches are in flight on each connection, which takes long on a slow link. */
  private static final int SLOW_TIMEOUT_MILLIS = 120_000;

  /** Retention is limited so that a long run does not fill the disk. */
  private static final String RETENTION = "topic.retention.bytes";

  private static final long RETAINED_BYTES = 4L << 30;

  /** The settings that the comparison controls, and that users cannot override. */
  private static final Set<String> RESERVED =
      Set.of(BOOTSTRAP, TOPIC, REPLICAS, ProducerSettings.REPLICA);

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Guarantee guarantee() {
    return Guarantee.EVERYTHING;
  }

  /** Returns true if users may set this setting for the Kafka baseline. */
  static boolean takes(String setting) {
    return setting.startsWith(CLIENT_PREFIX)
        || (!RESERVED.contains(setting)
            && (ProducerSettings.names().contains(setting)
                || ConsumerSettings.names().contains(setting)));
  }

  @Override
  public BenchDeployment deploy(CompareOptions options, Sites sites, RsmPair rsms, Path directory)
      throws IOException, InterruptedException {
    List<String> topics = new ArrayList<>();
    for (int link = 0; link < options.clusters().links(); link++) {
      topics.add("picsou-bench-" + UUID.randomUUID());
    }
    String existing = options.hosting().bootstrap();
    if (existing != null) {
      return new BenchDeployment(
          roles(options, existing, topics, rsms), new ExistingBrokers(existing, topics));
    }
    LocalBrokers brokers = LocalBrokers.start(options.hosting(), sites, directory);
    return new BenchDeployment(roles(options, brokers.bootstrap(), topics, rsms), brokers);
  }

  private List<RolePlan> roles(
      CompareOptions options, String bootstrap, List<String> topics, RsmPair rsms) {
    List<RolePlan> roles = new ArrayList<>();
    for (int link = 0; link < topics.size(); link++) {
      int senders = options.clusters().size(ClusterOptions.sending(link));
      Map<String, String> common = new LinkedHashMap<>(tuning(options));
      int partitions = senders * Integer.parseInt(common.get(PARTITIONS_PER_REPLICA));
      common.put(BOOTSTRAP, bootstrap);
      common.put(TOPIC, topics.get(link));
      common.put(REPLICAS, "" + senders);
      common.put(RETENTION, "" + RETAINED_BYTES / partitions);
      LinkRoles of = new LinkRoles(link, options, rsms, false);
      roles.addAll(of.receivers(ReplicaKind.KAFKA_RECEIVER, i -> receiving(common, options)));
      roles.addAll(of.senders(ReplicaKind.KAFKA_SENDER, i -> sending(common, options, i)));
    }
    return roles;
  }

  /**
   * Returns the settings of both shims that suit the data and the network. Where each pair of hosts
   * has its own link, every sender writes to all brokers, so that it uses as many links as Picsou
   * does.
   */
  private static Map<String, String> tuning(CompareOptions options) {
    CompareOptions.Limits limits = options.hosting().limits();
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(PARTITIONS_PER_REPLICA, "" + (limits.pairMbit() > 0 ? LocalBrokers.COUNT : 1));
    if (options.workload().payloads().history() && !options.workload().openLoop()) {
      settings.put("stripe.entries", "" + COMPRESSED_STRIPE_ENTRIES);
    }
    if (limits.limitsLinks()) {
      settings.put("unreachable.timeout.ms", "" + SLOW_TIMEOUT_MILLIS);
      settings.put(CLIENT_PREFIX + "request.timeout.ms", "" + SLOW_TIMEOUT_MILLIS);
    }
    return settings;
  }

  /**
   * The consumer flushes its sink as soon as no more entries are waiting, as the other systems do.
   */
  private static Map<String, String> receiving(Map<String, String> common, CompareOptions options) {
    Map<String, String> settings = new LinkedHashMap<>(common);
    settings.put(ConsumerSettings.FLUSH_INTERVAL, "0");
    settings.putAll(overrides(options, ConsumerSettings.names()));
    return settings;
  }

  private static Map<String, String> sending(
      Map<String, String> common, CompareOptions options, int replica) {
    Map<String, String> settings = new LinkedHashMap<>(common);
    settings.put(ProducerSettings.REPLICA, "" + replica);
    if (options.workload().payloads().history()) {
      settings.put(CLIENT_PREFIX + "compression.type", "zstd");
      settings.put(ProducerSettings.BATCH_BYTES, "" + COMPRESSED_BATCH_BYTES);
    }
    settings.putAll(overrides(options, ProducerSettings.names()));
    return settings;
  }

  private static Map<String, String> overrides(CompareOptions options, Set<String> names) {
    Map<String, String> overrides = new LinkedHashMap<>(options.settings());
    overrides.keySet().removeIf(key -> !key.startsWith(CLIENT_PREFIX) && !names.contains(key));
    return overrides;
  }
}
