package io.picsou.connect.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.picsou.common.connect.PluginVersion;
import io.picsou.connect.source.capture.DataFormat;
import io.picsou.core.entry.CorruptEntryException;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.etcd.replication.read.DecodedEntry;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.components.Versioned;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;

/**
 * A value converter with which a sink reads the topic of an etcd log as structured data. Each
 * record becomes a struct with a list of entries, which has one element unless the record is
 * packed.
 */
public final class EtcdEntryConverter implements Converter, Versioned {
  /** Matches a string header as JsonConverter writes it, with or without a schema. */
  private static final Pattern JSON_HEADER =
      Pattern.compile("(?:\\{\"schema\":.*,\"payload\":)?\"([^\"]*)\"}?");

  private DataFormat keys;
  private DataFormat values;
  private Schema changeSchema;
  private Schema entrySchema;
  private Schema recordSchema;

  /** Called by the worker. */
  public EtcdEntryConverter() {}

  @Override
  public String version() {
    return PluginVersion.current();
  }

  @Override
  public ConfigDef config() {
    return DataFormat.define(new ConfigDef());
  }

  @Override
  public void configure(Map<String, ?> configs, boolean isKey) {
    AbstractConfig config = new AbstractConfig(config(), configs, false);
    keys = DataFormat.of(config, DataFormat.KEY);
    values = DataFormat.of(config, DataFormat.VALUE);
    changeSchema =
        SchemaBuilder.struct()
            .name("io.picsou.etcd.log.Change")
            .field("op", Schema.STRING_SCHEMA)
            .field("key", keys.schema())
            .field("value", values.optionalSchema())
            .build();
    entrySchema =
        SchemaBuilder.struct()
            .name("io.picsou.etcd.log.Entry")
            .field("sequence", Schema.INT64_SCHEMA)
            .field("type", Schema.STRING_SCHEMA)
            .field("changes", SchemaBuilder.array(changeSchema).build())
            .field("range_start", keys.optionalSchema())
            .field("range_end", keys.optionalSchema())
            .build();
    recordSchema =
        SchemaBuilder.struct()
            .name("io.picsou.etcd.log.Record")
            .field("entries", SchemaBuilder.array(entrySchema).build())
            .build();
  }

  @Override
  public byte[] fromConnectData(String topic, Schema schema, Object value) {
    throw new DataException(
        "EtcdEntryConverter is only for sinks. The source of a log needs ByteArrayConverter.");
  }

  @Override
  public SchemaAndValue toConnectData(String topic, byte[] value) {
    return toConnectData(topic, new RecordHeaders(), value);
  }

  @Override
  public SchemaAndValue toConnectData(String topic, Headers headers, byte[] value) {
    if (value == null) {
      return SchemaAndValue.NULL;
    }
    try {
      List<Struct> entries =
          entries(headers, value).stream().map(DecodedEntry::of).map(this::entry).toList();
      return new SchemaAndValue(recordSchema, new Struct(recordSchema).put("entries", entries));
    } catch (IllegalArgumentException | CorruptEntryException e) {
      throw new DataException(
          "A record of topic %s is not part of an etcd log: %s. Check the setting topics."
              .formatted(topic, e.getMessage()),
          e);
    }
  }

  private static List<Entry> entries(Headers headers, byte[] value) {
    if (headers.lastHeader(EntryHeaders.FRAME) != null) {
      return Frame.verified(ByteBuffer.wrap(value)).entries();
    }
    var sequence = headers.lastHeader(EntryHeaders.SEQUENCE);
    if (sequence == null) {
      throw new IllegalArgumentException("it has no header " + EntryHeaders.SEQUENCE);
    }
    List<Header> own = new ArrayList<>();
    for (var each : headers) {
      if (each.key().startsWith(EntryHeaders.OWN)) {
        String name = each.key().substring(EntryHeaders.OWN.length());
        own.add(new Header(name, EntryHeaders.fromText(text(each.value()))));
      }
    }
    return List.of(new Entry(Long.parseLong(text(sequence.value())), null, value, own));
  }

  private static String text(byte[] header) {
    String text = header == null ? "" : new String(header, UTF_8);
    Matcher json = JSON_HEADER.matcher(text);
    return json.matches() ? json.group(1) : text;
  }

  private Struct entry(DecodedEntry decoded) {
    Struct entry = new Struct(entrySchema);
    try {
      entry.put("changes", decoded.operations().stream().map(this::change).toList());
      if (decoded.range() != null) {
        entry.put("range_start", bound(decoded.range().first()));
        entry.put("range_end", bound(decoded.range().end()));
      }
    } catch (DataException e) {
      throw new DataException(
          "Entry %s: %s with the prefix 'value.converter.' in the sink's configuration."
              .formatted(decoded.sequence(), e.getMessage()),
          e);
    }
    return entry.put("sequence", decoded.sequence()).put("type", decoded.type());
  }

  private Struct change(Operation operation) {
    ByteString key = operation.key();
    return new Struct(changeSchema)
        .put("op", operation.deletes() ? "delete" : "put")
        .put("key", keys.convert(key, key))
        .put("value", operation.deletes() ? null : values.convert(operation.value(), key));
  }

  private Object bound(ByteString key) {
    return key.isEmpty() ? null : keys.convert(key, key);
  }
}
