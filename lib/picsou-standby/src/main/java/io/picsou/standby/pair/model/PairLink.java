package io.picsou.standby.pair.model;

import io.picsou.common.GeneratedLinkId;
import io.picsou.common.connect.MissingEntriesSetting;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.Scope;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The four connectors that replicate one side's keys or log file to the other. Each new copy gets a
 * new ID. It is the link's ID and part of the generated topic names, so that records of an earlier
 * copy are never read. Immutable.
 *
 * @param id the ID of this copy, such as a-to-b-20260131-235959-3fa2c1
 * @param generation how often the link has moved to new topics. The log keeps its numbering
 * @param baseRevision the source revision after which the log starts; 0 for the whole history
 * @param replace whether the sink may overwrite foreign keys in the target
 */
public record PairLink(
    Pair pair,
    PairSide from,
    PairSide to,
    String id,
    int generation,
    long baseRevision,
    boolean replace) {
  public static final String LINK = "picsou.link.id";

  /** Marks the connectors of a pair of log files, which has no other record of its link. */
  public static final String OWNER = PositionMetrics.PAIR_LINK;

  public static final String ACK_QUORUM = "picsou.ack.quorum";
  public static final String LISTEN = "picsou.listen";
  public static final String COMPRESSION = "producer.override.compression.type";
  public static final String POLL_RECORDS = "consumer.override.max.poll.records";
  public static final String GROUP_HEARTBEAT = "consumer.override.heartbeat.interval.ms";
  public static final String REQUEST_SIZE = "producer.override.max.request.size";

  /** The settings of a source connector that limit the size of a record. */
  private static final List<String> RECORD_LIMITS =
      List.of(
          REQUEST_SIZE,
          "producer.override.buffer.memory",
          "topic.creation.default.max.message.bytes");

  /**
   * The defaults for source connectors. With a daily snapshot, a week of retention is enough for
   * any new target. A worker's producer waits for each batch, so batches are large, but just below
   * the common limit of 1,000,000 bytes. The operating system sizes socket buffers better than
   * Kafka's fixed defaults do. A worker's own settings must not lose or reorder records, or fail a
   * task during an outage of Kafka.
   */
  private static final Map<String, String> SOURCE_DEFAULTS =
      Map.ofEntries(
          Map.entry("producer.override.acks", "all"),
          Map.entry("producer.override.max.in.flight.requests.per.connection", "1"),
          Map.entry("producer.override.retries", "2147483647"),
          Map.entry("producer.override.delivery.timeout.ms", "2147483647"),
          Map.entry("producer.override.max.block.ms", "9223372036854775807"),
          Map.entry("producer.override.buffer.memory", "33554432"),
          Map.entry(REQUEST_SIZE, "16777216"),
          Map.entry("producer.override.batch.size", "990000"),
          Map.entry("producer.override.linger.ms", "5"),
          Map.entry("producer.override.send.buffer.bytes", "-1"),
          // Every source task reads the offsets topic. Otherwise each transaction would wake all of
          // them.
          Map.entry("consumer.override.fetch.min.bytes", "65536"),
          Map.entry("topic.creation.default.replication.factor", "-1"),
          Map.entry("topic.creation.default.cleanup.policy", "delete"),
          Map.entry("topic.creation.default.retention.ms", "604800000"),
          Map.entry("topic.creation.default.max.message.bytes", "16777216"));

  private static final String SNAPSHOT_INTERVAL_MILLIS = "86400000";

  private static final String GROUP_PROTOCOL = "consumer.override.group.protocol";

  /**
   * The defaults for sink connectors, which start after the first records were written. Polls are
   * small, because nothing else limits the memory of decompressed records. The sinks join them.
   */
  private static final Map<String, String> SINK_DEFAULTS =
      Map.of(
          GROUP_PROTOCOL,
          "classic",
          "consumer.override.auto.offset.reset",
          "earliest",
          "consumer.override.enable.auto.commit",
          "false",
          "consumer.override.isolation.level",
          "read_committed",
          "consumer.override.max.partition.fetch.bytes",
          "4194304",
          POLL_RECORDS,
          "32",
          "consumer.override.receive.buffer.bytes",
          "-1",
          "consumer.override.allow.auto.create.topics",
          "false");

  /**
   * Defaults that Kafka's newer group protocol forbids. Tasks learn of a rebalance by their next
   * heartbeat, so each hop of a new link waits for one after its topic has appeared.
   */
  private static final Map<String, String> CLASSIC_PROTOCOL_DEFAULTS =
      Map.of(
          "consumer.override.partition.assignment.strategy",
          "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
          "consumer.override.session.timeout.ms",
          "10000",
          GROUP_HEARTBEAT,
          "500");

  private static final Map<String, String> CONVERTERS =
      Map.of(
          "key.converter", "org.apache.kafka.connect.converters.ByteArrayConverter",
          "value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter",
          "header.converter", "org.apache.kafka.connect.storage.StringConverter");

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /**
   * Returns a link with a new, unique ID. That of log files does not have the form of a {@link
   * GeneratedLinkId}, by which the plugins know that the senders need no vote.
   */
  public static PairLink withNewId(Pair pair, PairSide from, PairSide to, boolean replace) {
    String time = TIME.format(Instant.now());
    String id =
        pair.logFiles()
                .map(logs -> logs.name() + "-" + time.replace('-', 'T'))
                .orElse(title(from, to) + "-" + time)
            + String.format(Locale.ROOT, "-%06x", RANDOM.nextInt(1 << 24));
    return new PairLink(pair, from, to, id, 0, 0, replace);
  }

  /** Returns a new link in the opposite direction. */
  public PairLink reversed() {
    return withNewId(pair, to, from, false);
  }

  private static String title(PairSide from, PairSide to) {
    return from.name() + "-to-" + to.name();
  }

  /** Returns a copy whose log starts after the given revision, and whose ID says so. */
  public PairLink startingAfter(long revision) {
    String named = new LinkId(id).startingAfter(revision).text();
    return new PairLink(pair, from, to, named, generation, revision, replace);
  }

  /** Returns a copy with the ID of an existing link. */
  public PairLink withId(String other) {
    return new PairLink(pair, from, to, other, generation, baseRevision, replace);
  }

  /** Returns a copy of another generation. */
  public PairLink inGeneration(int other) {
    return new PairLink(pair, from, to, id, other, baseRevision, replace);
  }

  /** Returns the generation of this link that a registered connector belongs to. */
  public int generationOf(ConnectorRole role, Map<String, String> registered) {
    Matcher form = matchTag(role, registered);
    return form.matches() && form.group(1) != null ? Integer.parseInt(form.group(1)) : 0;
  }

  /** Returns whether a registered connector belongs to any generation of this link. */
  public boolean owns(ConnectorRole role, Map<String, String> registered) {
    return matchTag(role, registered).matches();
  }

  private Matcher matchTag(ConnectorRole role, Map<String, String> registered) {
    String tag =
        registered.getOrDefault(
            RecordSettings.LINK_ID, registered.getOrDefault(role.topicKey(), ""));
    return Pattern.compile(Pattern.quote(id) + "(?:-(\\d{1,9}))?(-sent|-received)?").matcher(tag);
  }

  /** Separates the records of this generation from all others, as a topic name or a header. */
  private String tag() {
    return generation == 0 ? id : id + "-" + generation;
  }

  /** Returns a connector's name. It does not contain the ID, so it is the same for every copy. */
  public String name(ConnectorRole role) {
    return pair.logFiles()
        .map(logs -> logs.name() + "-" + role)
        .orElse(title(from, to) + "-" + type(role));
  }

  /** Returns the connector class that has a role in this link. */
  public ConnectorType type(ConnectorRole role) {
    return pair.kind().type(role);
  }

  /** Returns the name of the log, which is the setting {@code rsm.id}. */
  public String log() {
    return pair.log(from);
  }

  /** Returns a copy in which the log that is read from a side has another name. */
  public PairLink withLog(PairSide side, String log) {
    return new PairLink(pair.withLog(side, log), from, to, id, generation, baseRevision, replace);
  }

  /** Returns the side whose workers run a connector. */
  public PairSide sideOf(ConnectorRole role) {
    return role.isOnSendingSide() ? from : to;
  }

  /** Returns the two connectors that the workers of a side run. */
  public List<ConnectorRole> rolesAt(PairSide side) {
    return Stream.of(ConnectorRole.values()).filter(role -> sideOf(role).equals(side)).toList();
  }

  /** Returns a connector's settings: the defaults that need no negotiation, and the pair file. */
  public Map<String, String> settings(ConnectorRole role) {
    PairSide side = sideOf(role);
    Map<String, String> settings = new TreeMap<>(CONVERTERS);
    settings.putAll(role.isSource() ? SOURCE_DEFAULTS : SINK_DEFAULTS);
    settings.put("connector.class", type(role).className());
    settings.put("tasks.max", Integer.toString(side.replicas()));
    settings.put(role.topicKey(), topic(role));
    if (hasNamedTopic(role)) {
      settings.put(RecordSettings.LINK_ID, tag());
    }
    if (role.isSource()) {
      settings.put("topic.creation.default.partitions", Integer.toString(side.replicas()));
    } else if (pair.kind() == PairKind.FILES || new LinkId(id).isManaged()) {
      settings.put(MissingEntriesSetting.NAME, MissingEntriesSetting.WAIT);
    }
    settings.putAll(
        switch (type(role)) {
          case PICSOU_SOURCE, PICSOU_SINK -> link(role);
          case ETCD_SOURCE, ETCD_SINK -> etcd(role);
          case FILE_SOURCE, FILE_SINK -> new LogAndCopy(pair).settings(side);
        });
    if (pair.kind() == PairKind.FILES) {
      settings.putAll(forLogFiles(role));
    }
    putAccepted(role, pair.common(), settings);
    putAccepted(role, side.settings(), settings);
    if ("classic".equalsIgnoreCase(settings.get(GROUP_PROTOCOL))) {
      CLASSIC_PROTOCOL_DEFAULTS.forEach(settings::putIfAbsent);
    }
    // An empty value in the pair file removes one of Connect's own settings.
    settings
        .entrySet()
        .removeIf(each -> each.getValue().isEmpty() && !type(role).defines(each.getKey()));
    if (type(role) == ConnectorType.ETCD_SOURCE && settings.containsKey(REQUEST_SIZE)) {
      // Only this source can replace a revision by a snapshot, so it needs the receivers' limits.
      Map<String, String> receivers = settings(ConnectorRole.RECEIVER);
      for (String key : RECORD_LIMITS) {
        if (limit(receivers, key) < Math.min(limit(settings, key), limit(settings, REQUEST_SIZE))) {
          settings.put(REQUEST_SIZE, receivers.get(key));
        }
      }
    }
    return settings;
  }

  /** Returns the size above which the etcd source replaces a revision by a snapshot. */
  public long largestRecord() {
    Map<String, String> source = settings(ConnectorRole.READER);
    return RECORD_LIMITS.stream().mapToLong(key -> limit(source, key)).min().orElseThrow();
  }

  /** A setting that is absent, or that only the worker can resolve, is no limit. */
  private static long limit(Map<String, String> settings, String key) {
    String value = settings.getOrDefault(key, "").strip();
    return value.matches("\\d{1,18}") ? Long.parseLong(value) : Long.MAX_VALUE;
  }

  /** Returns a connector's topic. A topic that the pair file names is reused by later links. */
  public String topic(ConnectorRole role) {
    String generated = tag() + (role.isOnSendingSide() ? "-sent" : "-received");
    return sideOf(role).settings().getOrDefault(role.topicSetting(), generated);
  }

  /** Whether the pair file names a connector's topic. */
  public boolean hasNamedTopic(ConnectorRole role) {
    return sideOf(role).settings().containsKey(role.topicSetting());
  }

  /** Whether the sink writes the old keys of a bumped standby again. */
  public boolean rewritesOldKeys() {
    String value = settings(ConnectorRole.WRITER).getOrDefault(EtcdConfig.REWRITE_OLD_KEYS, "");
    return !value.strip().equalsIgnoreCase("false");
  }

  /** Whether the pair file has a setting for a connector. */
  public boolean isSetInFile(ConnectorRole role, String key) {
    return type(role).accepts(key)
        && (sideOf(role).settings().containsKey(key) || pair.common().containsKey(key));
  }

  private void putAccepted(ConnectorRole role, Map<String, String> given, Map<String, String> to) {
    given.entrySet().stream()
        .filter(each ->
            type(role).accepts(each.getKey()) && !each.getKey().equals(PairSide.RECEIVER_ADDRESSES))
        .forEach(each -> to.put(each.getKey(), each.getValue()));
  }

  private Map<String, String> forLogFiles(ConnectorRole role) {
    return role.isSource()
        ? Map.of(OWNER, id, OffsetLinkSetting.NAME, id, RecordSettings.PACKED, "true")
        : Map.of(OWNER, id);
  }

  /** Returns the changed settings of a connector of log files, with the next revision. */
  public static Map<String, String> revised(Map<String, String> settings) {
    Map<String, String> next = new TreeMap<>(settings);
    next.put(PositionMetrics.PAIR_REVISION, Long.toString(PositionMetrics.revision(settings) + 1));
    return next;
  }

  private Map<String, String> etcd(ConnectorRole role) {
    Map<String, String> settings = new HashMap<>(Map.of("rsm.id", log()));
    if (!role.isSource()) {
      settings.put(EtcdConfig.FOREIGN_KEYS, replace ? "replace" : "fail");
      return settings;
    }
    // Only one direction runs at a time, so all keys are this side's own.
    settings.put(EtcdConfig.FORWARD_APPLIED, "true");
    settings.put(EtcdConfig.SNAPSHOT_INTERVAL, SNAPSHOT_INTERVAL_MILLIS);
    settings.put(EtcdConfig.ON_RESTORE, "fail");
    // During an upgrade, workers with 1.9.0 must produce the same entries as the others.
    settings.put(EtcdConfig.HISTORY_PROOF, "true");
    for (String setting : List.of(EtcdConfig.INCLUDE, EtcdConfig.EXCLUDE)) {
      if (!scope(setting).isEmpty()) {
        settings.put(setting, scope(setting));
      }
    }
    if (baseRevision > 0) {
      settings.put(EtcdConfig.BASE_REVISION, Long.toString(baseRevision));
    }
    return settings;
  }

  private Map<String, String> link(ConnectorRole role) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                LINK,
                id,
                "picsou.sending.cluster",
                log(),
                "picsou.sending.replicas",
                replicas(from),
                "picsou.receiving.cluster",
                to.name(),
                "picsou.receiving.replicas",
                replicas(to),
                PairSide.RECEIVER_ADDRESSES,
                to.receiverAddresses()));
    if (role.isSource()) {
      settings.put(LISTEN, to.defaultListenAddress());
    }
    if (generation > 0) {
      settings.put("picsou.sending.epoch", Integer.toString(generation));
      settings.put("picsou.receiving.epoch", Integer.toString(generation));
    }
    return settings;
  }

  /** Returns the key prefixes to replicate. An empty list means all keys. */
  public List<String> prefixes() {
    return list(EtcdConfig.INCLUDE);
  }

  /** Returns the key prefixes that are not replicated. */
  public List<String> excluded() {
    return list(EtcdConfig.EXCLUDE);
  }

  /** Returns the keys to replicate. */
  public Scope keys() {
    return Scope.of(prefixes(), excluded());
  }

  private List<String> list(String setting) {
    return PairSide.items(scope(setting));
  }

  /** A side's prefixes also apply to the reverse direction, which would otherwise delete keys. */
  private String scope(String setting) {
    String ofOtherSide = to.settings().getOrDefault(setting, "");
    return from.settings().getOrDefault(setting, pair.common().getOrDefault(setting, ofOtherSide));
  }

  private static String replicas(PairSide side) {
    return IntStream.range(0, side.replicas())
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return from.name() + " to " + to.name();
  }
}
