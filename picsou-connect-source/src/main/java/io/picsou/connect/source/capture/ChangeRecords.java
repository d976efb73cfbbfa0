package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.connect.PluginVersion;
import io.picsou.etcd.replication.capture.Change;
import io.picsou.etcd.replication.capture.Position;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;

/** Converts changes to records with Debezium's envelope. Not thread-safe. */
public final class ChangeRecords {
  private static final Schema SOURCE =
      SchemaBuilder.struct()
          .name("io.picsou.etcd.Source")
          .field("connector", Schema.STRING_SCHEMA)
          .field("name", Schema.STRING_SCHEMA)
          .field("cluster_id", Schema.STRING_SCHEMA)
          .field("prefix", Schema.STRING_SCHEMA)
          .field("revision", Schema.INT64_SCHEMA)
          .field("index", Schema.OPTIONAL_INT32_SCHEMA)
          .field("snapshot", Schema.BOOLEAN_SCHEMA)
          // Debezium's common fields are optional, so that registries accept them in old topics.
          .field("version", Schema.OPTIONAL_STRING_SCHEMA)
          .field("db", Schema.OPTIONAL_STRING_SCHEMA)
          .field("table", Schema.OPTIONAL_STRING_SCHEMA)
          .field("sequence", Schema.OPTIONAL_STRING_SCHEMA)
          .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
          .field("ts_us", Schema.OPTIONAL_INT64_SCHEMA)
          .field("ts_ns", Schema.OPTIONAL_INT64_SCHEMA)
          .build();

  private final String name;
  private final String topic;
  private final String heartbeatTopic;
  private final boolean tombstones;
  private final DataFormat keys;
  private final DataFormat values;
  private final String version = PluginVersion.current();
  private final RecordLimit limit;
  private final Schema keySchema;
  private final Schema row;
  private final Schema envelope;
  private final Schema heartbeat;

  /** Uses the connector's name in the field {@code source} of each record. */
  public ChangeRecords(CaptureConfig config, String name) {
    this.name = name;
    this.topic = config.topic();
    this.heartbeatTopic = config.heartbeatTopic();
    this.tombstones = config.tombstones();
    this.keys = config.format(DataFormat.KEY);
    this.values = config.format(DataFormat.VALUE);
    this.limit = new RecordLimit(config.worker());
    this.keySchema =
        config.hasStructKeys()
            ? SchemaBuilder.struct().name("io.picsou.etcd.Key").field("key", keys.schema()).build()
            : keys.schema();
    this.row =
        SchemaBuilder.struct()
            .name("io.picsou.etcd.Value")
            .optional()
            .field("key", keys.schema())
            .field("value", values.optionalSchema())
            .field("create_revision", Schema.OPTIONAL_INT64_SCHEMA)
            .field("mod_revision", Schema.OPTIONAL_INT64_SCHEMA)
            .field("version", Schema.OPTIONAL_INT64_SCHEMA)
            .field("lease", Schema.OPTIONAL_STRING_SCHEMA)
            .build();
    // Debezium's transformations recognize change events by the ending of this name.
    this.envelope = envelopeSchema("io.picsou.etcd.Envelope");
    // Heartbeats pass through the same transformations, so they have the same fields.
    this.heartbeat = envelopeSchema("io.picsou.etcd.Heartbeat");
  }

  private Schema envelopeSchema(String schemaName) {
    return SchemaBuilder.struct()
        .name(schemaName)
        .field("before", row)
        .field("after", row)
        .field("source", SOURCE)
        .field("op", Schema.STRING_SCHEMA)
        .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
        .build();
  }

  /**
   * Appends the records of a batch.
   *
   * @throws DataException at the first change that is too large, or not valid in the configured
   *     format
   */
  public void add(ChangeBuffer.Batch batch, long nowMillis, List<SourceRecord> records) {
    if (batch.changes().isEmpty()) {
      records.add(heartbeat(batch.prefix(), batch.position(), nowMillis));
    }
    for (Change change : batch.changes()) {
      boolean tombstoneDue = tombstones && change.kind() == Change.Kind.DELETE;
      records.add(checkedRecord(batch.prefix(), change, tombstoneDue, nowMillis));
      if (tombstoneDue) {
        records.add(tombstone(batch.prefix(), change.position()));
      }
    }
  }

  private SourceRecord checkedRecord(
      ByteString prefix, Change change, boolean tombstoneDue, long nowMillis) {
    Struct value;
    try {
      value = event(prefix, change, nowMillis);
    } catch (DataException e) {
      throw stoppedAt(
          change,
          e.getMessage()
              + ", which changes the form of all records, so you must also "
              + StartPlan.START_OVER);
    }
    SourceRecord record =
        record(prefix, change.position(), tombstoneDue, topic, change.key(), value);
    try {
      limit.check(change, record);
    } catch (DataException e) {
      throw stoppedAt(change, e.getMessage());
    }
    return record;
  }

  private static DataException stoppedAt(Change change, String problem) {
    return new DataException(
        ("%s. To skip the key instead, add it to %s as it is printed here. The"
                + " connector has stopped before this change, at revision %s.")
            .formatted(problem, CaptureConfig.EXCLUDE_KEYS, change.revision()));
  }

  /** Appends the tombstone of a deletion that was the last record before a restart. */
  public void addDueTombstone(StartPlan.Start start, List<SourceRecord> records) {
    if (tombstones && start.tombstoneDue()) {
      records.add(tombstone(start.prefix(), start.position()));
    }
  }

  private SourceRecord tombstone(ByteString prefix, Position position) {
    return record(prefix, position, false, topic, position.lastChange().key(), null);
  }

  private Struct event(ByteString prefix, Change change, long nowMillis) {
    boolean snapshot = change.kind() == Change.Kind.READ;
    Struct before = row(change.before());
    if (before == null && change.kind() == Change.Kind.DELETE) {
      before = new Struct(row).put("key", keys.convert(change.key(), change.key()));
    }
    Struct source =
        source(prefix, change.position(), change.revision(), snapshot, nowMillis)
            .put(
                "sequence",
                snapshot ? null : "[\"" + change.revision() + "\",\"" + change.index() + "\"]")
            .put("index", snapshot ? null : Integer.valueOf(change.index()));
    return new Struct(envelope)
        .put("before", before)
        .put("after", row(change.after()))
        .put("source", source)
        .put("op", operation(change.kind()))
        .put("ts_ms", nowMillis);
  }

  private static String operation(Change.Kind kind) {
    return switch (kind) {
      case CREATE -> "c";
      case UPDATE -> "u";
      case DELETE -> "d";
      case READ -> "r";
    };
  }

  private Struct row(KeyValue kv) {
    if (kv == null) {
      return null;
    }
    return new Struct(row)
        .put("key", keys.convert(kv.getKey(), kv.getKey()))
        .put("value", values.convert(kv.getValue(), kv.getKey()))
        .put("create_revision", kv.getCreateRevision())
        .put("mod_revision", kv.getModRevision())
        .put("version", kv.getVersion())
        .put("lease", kv.getLease() == 0 ? null : Long.toHexString(kv.getLease()));
  }

  private Struct source(
      ByteString prefix, Position position, long revision, boolean snapshot, long nowMillis) {
    return new Struct(SOURCE)
        .put("connector", "etcd")
        .put("name", name)
        .put("cluster_id", position.clusterId())
        .put("prefix", prefix.toStringUtf8())
        .put("revision", revision)
        .put("snapshot", snapshot)
        .put("version", version)
        .put("db", "etcd")
        .put("table", topic)
        .put("ts_ms", nowMillis)
        .put("ts_us", TimeUnit.MILLISECONDS.toMicros(nowMillis))
        .put("ts_ns", TimeUnit.MILLISECONDS.toNanos(nowMillis));
  }

  SourceRecord heartbeat(ByteString prefix, Position position, long nowMillis) {
    Struct value =
        new Struct(heartbeat)
            .put(
                "source",
                source(
                    prefix, position, position.revision(), position.snapshot() != null, nowMillis))
            .put("op", "h")
            .put("ts_ms", nowMillis);
    ByteString key = ByteString.copyFromUtf8(name);
    return record(prefix, position, false, heartbeatTopic, key, value);
  }

  private SourceRecord record(
      ByteString prefix,
      Position position,
      boolean tombstoneDue,
      String toTopic,
      ByteString key,
      Struct value) {
    Object plainKey = keys.convert(key, key);
    return new SourceRecord(
        CaptureOffset.partition(prefix),
        new CaptureOffset(position, tombstoneDue, null).toMap(),
        toTopic,
        keySchema,
        keySchema.type() == Schema.Type.STRUCT
            ? new Struct(keySchema).put("key", plainKey)
            : plainKey,
        value == null ? null : value.schema(),
        value);
  }
}
