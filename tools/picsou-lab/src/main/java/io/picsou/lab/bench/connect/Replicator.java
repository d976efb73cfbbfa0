package io.picsou.lab.bench.connect;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A system that replicates a log, and the connectors that it needs from topic to topic. */
public enum Replicator {
  /** A Picsou link whose topics both have many entries in each record, as in the quick start. */
  PACKED,
  /** A Picsou link whose topics have one entry in each record. */
  PICSOU,
  /** MirrorMaker 2 with one partition, which keeps the log in order. */
  MIRRORMAKER,
  /** The same, copying the records of a packed topic. */
  MIRRORMAKER_PACKED,
  /**
   * MirrorMaker 2 with a partition for each pair of a broker and a worker, and so without order.
   */
  MIRRORMAKER_UNORDERED,
  /** {@code etcdctl make-mirror}, which replicates only etcd, and has no topics or connectors. */
  MAKE_MIRROR;

  static final String BYTE_ARRAY_CONVERTER =
      "org.apache.kafka.connect.converters.ByteArrayConverter";
  private static final String STRING_CONVERTER = "org.apache.kafka.connect.storage.StringConverter";
  private static final String FETCH_BYTES = "max.partition.fetch.bytes";

  /** Kafka's default for {@code fetch.max.bytes}. */
  static final long MAX_REMOTE_FETCH_BYTES = 50 << 20;

  /** The producer settings of all systems. They are those of {@code examples/connect}. */
  static final Map<String, String> PRODUCER =
      Map.of(
          "max.request.size", "16777216",
          "batch.size", "990000",
          "linger.ms", "5",
          "send.buffer.bytes", "-1");

  /**
   * The consumer settings of all systems. They are those of {@code examples/connect}. A buffer size
   * of -1 lets the kernel grow the socket's buffer until it fills a delayed link.
   */
  static final Map<String, String> CONSUMER =
      Map.of(FETCH_BYTES, "16777216", "max.poll.records", "5000", "receive.buffer.bytes", "-1");

  /**
   * A connector to create.
   *
   * @param sending true if it runs on the sending side's workers
   */
  record Connector(boolean sending, String name, Map<String, String> settings) {
    int tasks() {
      return Integer.parseInt(settings.getOrDefault("tasks.max", "1"));
    }
  }

  /**
   * The addresses that connectors need.
   *
   * @param listen the value of {@code picsou.listen}
   * @param places the value of {@code picsou.receiving.places}
   */
  record Endpoints(String sourceBootstrap, String targetBootstrap, String listen, String places) {}

  boolean isMirrorMaker() {
    return this == MIRRORMAKER || this == MIRRORMAKER_PACKED || this == MIRRORMAKER_UNORDERED;
  }

  boolean isPacked() {
    return this == PACKED || this == MIRRORMAKER_PACKED;
  }

  /** Returns whether each partition has the whole log, with Picsou's headers. */
  boolean hasPicsouRecords() {
    return !isMirrorMaker() || isPacked();
  }

  /** Returns the name of the target topic. MirrorMaker 2 chooses it itself. */
  String target(String source) {
    return isMirrorMaker() ? "a." + source : source + ".copy";
  }

  /**
   * Returns the number of partitions of both topics. Each Picsou replica has a complete copy of the
   * log in its own partition. MirrorMaker 2 keeps the order only within one partition.
   */
  int partitions(Topology topology) {
    return switch (this) {
      case PACKED, PICSOU -> topology.workers();
      case MIRRORMAKER, MIRRORMAKER_PACKED -> 1;
      case MIRRORMAKER_UNORDERED -> topology.sourceBrokers() * topology.workers();
      case MAKE_MIRROR -> throw new IllegalStateException(this + " has no topics");
    };
  }

  /** Returns the number of links between the sides that carry entries. */
  public int links(Topology topology) {
    return isMirrorMaker() ? partitions(topology) : topology.workers() * topology.workers();
  }

  /** Returns the connectors that copy a topic to its {@link #target}, receiving side first. */
  List<Connector> connectors(String topic, Topology topology, Endpoints endpoints) {
    if (isMirrorMaker()) {
      return List.of(new Connector(false, topic, mirrorMaker(topic, topology, endpoints)));
    }
    return List.of(
        new Connector(false, topic + "-source", receiver(topic, topology, endpoints)),
        new Connector(true, topic + "-sink", sender(topic, topology, endpoints)));
  }

  /**
   * It runs on the receiving side and consumes remotely, as Kafka's documentation recommends. What
   * crosses between the sides is therefore the source topic's batches, compressed as they were
   * written.
   */
  Map<String, String> mirrorMaker(String topic, Topology topology, Endpoints endpoints) {
    Map<String, String> settings = new HashMap<>();
    settings.put("connector.class", "org.apache.kafka.connect.mirror.MirrorSourceConnector");
    settings.put("source.cluster.alias", "a");
    settings.put("target.cluster.alias", "b");
    settings.put("source.cluster.bootstrap.servers", endpoints.sourceBootstrap());
    settings.put("target.cluster.bootstrap.servers", endpoints.targetBootstrap());
    settings.put("topics", topic);
    settings.put(
        "tasks.max", Integer.toString(this == MIRRORMAKER_UNORDERED ? topology.workers() : 1));
    // By default, the offset syncs would cross back to the source cluster.
    settings.put("offset-syncs.topic.location", "target");
    // On a slow link, one fetch may take longer than the default of 30 s.
    settings.put("source.consumer.request.timeout.ms", "120000");
    settings.put("sync.topic.configs.enabled", "false");
    settings.put("sync.topic.acls.enabled", "false");
    settings.put("offset-syncs.topic.replication.factor", "1");
    settings.put("key.converter", BYTE_ARRAY_CONVERTER);
    settings.put("value.converter", BYTE_ARRAY_CONVERTER);
    settings.put("header.converter", BYTE_ARRAY_CONVERTER);
    PRODUCER.forEach((name, value) -> settings.put("producer.override." + name, value));
    consumer(topology).forEach((name, value) -> settings.put("source.consumer." + name, value));
    if (topology.rttMillis() > 0) {
      // Only MirrorMaker 2 pays a round trip between the sides for each fetch.
      settings.put(
          "source.consumer." + FETCH_BYTES,
          Long.toString(topology.fetchBytes(MAX_REMOTE_FETCH_BYTES)));
    }
    return settings;
  }

  private Map<String, String> receiver(String topic, Topology topology, Endpoints endpoints) {
    Map<String, String> settings = link(topic, topology, endpoints);
    settings.put("connector.class", "io.picsou.connect.source.PicsouSourceConnector");
    settings.put("topic", target(topic));
    settings.put("picsou.listen", endpoints.listen());
    settings.put("records.packed", Boolean.toString(isPacked()));
    PRODUCER.forEach((name, value) -> settings.put("producer.override." + name, value));
    return settings;
  }

  private static Map<String, String> sender(String topic, Topology topology, Endpoints endpoints) {
    Map<String, String> settings = link(topic, topology, endpoints);
    settings.put("connector.class", "io.picsou.connect.sink.PicsouSinkConnector");
    settings.put("topics", topic);
    consumer(topology).forEach((name, value) -> settings.put("consumer.override." + name, value));
    return settings;
  }

  private static Map<String, String> consumer(Topology topology) {
    Map<String, String> settings = new HashMap<>(CONSUMER);
    long fetchBytes = topology.fetchBytes(Long.parseLong(CONSUMER.get(FETCH_BYTES)));
    settings.put(FETCH_BYTES, Long.toString(fetchBytes));
    return settings;
  }

  private static Map<String, String> link(String topic, Topology topology, Endpoints endpoints) {
    String replicas =
        IntStream.range(0, topology.workers())
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(","));
    Map<String, String> settings = new HashMap<>();
    settings.put("tasks.max", Integer.toString(topology.workers()));
    settings.put("picsou.link.id", topic);
    settings.put("picsou.sending.cluster", TopicFeed.LOG);
    settings.put("picsou.sending.replicas", replicas);
    // MirrorMaker 2 neither votes nor encrypts in these benchmarks.
    settings.put("picsou.sending.r", "0");
    settings.put("picsou.security.protocol", "PLAINTEXT");
    settings.put("picsou.compression", "zstd");
    settings.put("picsou.receiving.cluster", "b");
    settings.put("picsou.receiving.replicas", replicas);
    settings.put("picsou.receiving.places", endpoints.places());
    settings.put("key.converter", BYTE_ARRAY_CONVERTER);
    settings.put("value.converter", BYTE_ARRAY_CONVERTER);
    settings.put("header.converter", STRING_CONVERTER);
    return settings;
  }
}
