package io.picsou.cli.connect.pair;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What it takes to change a connector's setting on a running link. An entry that ends in {@code *}
 * is a prefix, and the longest entry that matches a setting decides. The connectors' own settings
 * are listed one by one, so that a test fails until a new one is classified.
 */
public enum SettingKind {
  /** The connector's tasks restart with the new value. */
  IN_PLACE(
      """
      connector.class connector.plugin.version exactly.once.support errors.*
      admin.override.* consumer.override.* producer.override.*
      poll.max.bytes poll.max.records poll.min.interval.ms records.packed picsou.worker.inspection
      etcd.endpoints etcd.user etcd.password
      etcd.ssl.ca.path etcd.ssl.certificate.path etcd.ssl.key.path
      etcd.ssl.keystore.type etcd.ssl.keystore.location etcd.ssl.keystore.password
      etcd.ssl.keystore.key etcd.ssl.keystore.certificate.chain etcd.ssl.key.password
      etcd.ssl.truststore.type etcd.ssl.truststore.location etcd.ssl.truststore.password
      etcd.ssl.truststore.certificates
      etcd.request.timeout.ms etcd.unreachable.timeout.ms etcd.stall.timeout.ms
      etcd.retry.backoff.ms etcd.retry.backoff.max.ms etcd.max.message.bytes etcd.catchup.streams
      etcd.forward.applied etcd.on.compaction etcd.on.restore etcd.snapshot.interval.ms etcd.leases
      etcd.heartbeat.interval.ms
      etcd.txn.max.ops etcd.txn.batch.bytes etcd.merge.when.lagging etcd.foreign.keys
      picsou.receiving.places picsou.receiving.local.places picsou.listen
      picsou.stripe picsou.stripe.bytes picsou.phi
      picsou.send.window.bytes picsou.receive.window.bytes picsou.retention.bytes
      picsou.ack.interval.ms picsou.reorder.window.min.ms picsou.reorder.window.max.ms
      picsou.batch.bytes picsou.linger.ms picsou.queue.bytes picsou.connect.timeout.ms
      picsou.keepalive.ms picsou.keepalive.timeout.ms picsou.reconnect.min.ms picsou.reconnect.max.ms
      picsou.flow.window.bytes picsou.max.message.bytes picsou.compression
      picsou.bandwidth.limit.bytes.per.second picsou.tls.cert picsou.tls.key picsou.tls.ca
      picsou.ssl.keystore.type picsou.ssl.keystore.location picsou.ssl.keystore.password
      picsou.ssl.keystore.key picsou.ssl.keystore.certificate.chain picsou.ssl.key.password
      picsou.ssl.truststore.type picsou.ssl.truststore.location picsou.ssl.truststore.password
      picsou.ssl.truststore.certificates
      picsou.on.stall picsou.stall.timeout.ms picsou.ack.quorum
      """),

  /**
   * The membership, the topics or the form of their records changes, so the link needs new topics.
   */
  HANDOVER(
      """
      tasks.max topic topics topics.regex topic.link.id topic.creation.*
      key.converter* value.converter* header.converter* consumer.override.group.id
      picsou.sending.replicas picsou.sending.epoch picsou.sending.u picsou.sending.r
      picsou.receiving.replicas picsou.receiving.epoch picsou.receiving.u picsou.receiving.r
      """),

  /** The log, its offsets or its guarantees would be others, so only a new copy can change it. */
  REFUSED(
      """
      etcd.include.prefixes etcd.exclude.prefixes etcd.applied.prefix etcd.base.revision rsm.id
      picsou.link.id picsou.replica.id picsou.sending.cluster picsou.receiving.cluster
      picsou.strategy picsou.acks picsou.sending.keys picsou.sending.keys.earlier
      admin.override.bootstrap.servers consumer.override.bootstrap.servers
      producer.override.bootstrap.servers
      """);

  private final String entries;

  SettingKind(String entries) {
    this.entries = entries;
  }

  /** Returns the kind of a setting; nothing for one that no pair file can contain. */
  public static Optional<SettingKind> of(String setting) {
    return Arrays.stream(values())
        .filter(kind -> kind.longestMatch(setting) > 0)
        .max(Comparator.comparingInt(kind -> kind.longestMatch(setting)));
  }

  List<String> entries() {
    return List.of(entries.strip().split("\\s+"));
  }

  private int longestMatch(String setting) {
    return entries().stream()
        .filter(
            each ->
                each.endsWith("*")
                    ? setting.startsWith(each.substring(0, each.length() - 1))
                    : setting.equals(each))
        .mapToInt(String::length)
        .max()
        .orElse(0);
  }
}
