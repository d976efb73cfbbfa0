package io.picsou.bench.connect;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A way to carry one topic into another one through Connect workers. */
public enum Replicator {
  /** A link whose records have many entries each. */
  PACKED,

  /** A link with one entry per record. */
  PICSOU,

  /** Kafka's own connector, with one entry per record. */
  MIRRORMAKER;

  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";
  private static final String TEXT = "org.apache.kafka.connect.storage.StringConverter";

  /** What both systems' producers and consumers get, as in the examples for workers. */
  static final Map<String, String> PRODUCER =
      Map.of(
          "max.request.size", "16777216",
          "batch.size", "990000",
          "linger.ms", "5",
          "send.buffer.bytes", "-1");

  static final Map<String, String> CONSUMER =
      Map.of(
          "max.partition.fetch.bytes", "16777216",
          "max.poll.records", "5000",
          "receive.buffer.bytes", "-1");

  /** A connector, and the worker that it belongs to. */
  record Connector(boolean sending, String name, Map<String, String> settings) {}

  /** The topic that entries arrive in; MirrorMaker names it itself. */
  String target(String source) {
    return this == MIRRORMAKER ? "a." + source : source + ".copy";
  }

  /**
   * What carries a topic to its {@link #target}; the receiving side first.
   *
   * @param address where receivers listen
   */
  List<Connector> connectors(String topic, String bootstrap, String address) {
    return this == MIRRORMAKER
        ? List.of(new Connector(false, topic, mirrorMaker(topic, bootstrap)))
        : List.of(
            new Connector(false, topic + "-source", receiver(topic, address)),
            new Connector(true, topic + "-sink", sender(topic, address)));
  }

  private static Map<String, String> mirrorMaker(String topic, String bootstrap) {
    Map<String, String> settings = new HashMap<>();
    settings.put("connector.class", "org.apache.kafka.connect.mirror.MirrorSourceConnector");
    settings.put("source.cluster.alias", "a");
    settings.put("target.cluster.alias", "b");
    settings.put("source.cluster.bootstrap.servers", bootstrap);
    settings.put("target.cluster.bootstrap.servers", bootstrap);
    settings.put("topics", topic);
    settings.put("sync.topic.configs.enabled", "false");
    settings.put("sync.topic.acls.enabled", "false");
    settings.put("offset-syncs.topic.replication.factor", "1");
    settings.put("key.converter", BYTES);
    settings.put("value.converter", BYTES);
    settings.put("header.converter", BYTES);
    PRODUCER.forEach((name, value) -> settings.put("producer.override." + name, value));
    CONSUMER.forEach((name, value) -> settings.put("source.consumer." + name, value));
    return settings;
  }

  private Map<String, String> receiver(String topic, String address) {
    Map<String, String> settings = link(topic, address);
    settings.put("connector.class", "io.picsou.connect.source.PicsouSourceConnector");
    settings.put("topic", target(topic));
    settings.put("picsou.listen", address);
    settings.put("records.packed", Boolean.toString(this == PACKED));
    PRODUCER.forEach((name, value) -> settings.put("producer.override." + name, value));
    return settings;
  }

  private static Map<String, String> sender(String topic, String address) {
    Map<String, String> settings = link(topic, address);
    settings.put("connector.class", "io.picsou.connect.sink.PicsouSinkConnector");
    settings.put("topics", topic);
    CONSUMER.forEach((name, value) -> settings.put("consumer.override." + name, value));
    return settings;
  }

  private static Map<String, String> link(String topic, String address) {
    Map<String, String> settings = new HashMap<>();
    settings.put("picsou.link.id", topic);
    settings.put("picsou.sending.cluster", TopicFeed.LOG);
    settings.put("picsou.sending.replicas", "0");
    settings.put("picsou.receiving.cluster", "b");
    settings.put("picsou.receiving.replicas", "0");
    settings.put("picsou.receiving.places", address);
    settings.put("key.converter", BYTES);
    settings.put("value.converter", BYTES);
    settings.put("header.converter", TEXT);
    return settings;
  }
}
