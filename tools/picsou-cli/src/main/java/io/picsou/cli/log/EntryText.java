package io.picsou.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.replication.read.DecodedEntry;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Formats entries as text or JSON. */
final class EntryText {
  private static final String BASE64 = "base64:";
  private static final String NONE = "-";
  private static final ObjectMapper JSON = JsonMapper.builder().build();

  private EntryText() {}

  /** Sequence, key and payload with tabs between. */
  static String line(Entry entry) {
    return entry.sequence() + "\t" + oneLine(entry.key()) + "\t" + oneLine(entry.payload());
  }

  private static String oneLine(byte[] bytes) {
    if (bytes == null) {
      return NONE;
    }
    String text =
        isPrintableAscii(bytes)
            ? new String(bytes, StandardCharsets.ISO_8859_1)
            : singleLine(bytes);
    boolean plain = text != null && !text.equals(NONE) && !text.startsWith(BASE64);
    return plain ? text : BASE64 + Base64.getEncoder().encodeToString(bytes);
  }

  /** Most values pass this test, which is much faster than decoding and classifying characters. */
  private static boolean isPrintableAscii(byte[] bytes) {
    for (byte each : bytes) {
      if (each < ' ' || each > '~') {
        return false;
      }
    }
    return true;
  }

  private static String singleLine(byte[] bytes) {
    String text = text(bytes);
    return text == null || text.chars().anyMatch(EntryText::breaksLines) ? null : text;
  }

  private static boolean breaksLines(int character) {
    int type = Character.getType(character);
    return type == Character.CONTROL
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }

  /**
   * Returns an object with {@code sequence}, {@code key}, {@code payload} and {@code headers}.
   * Bytes that are not valid UTF-8 become an object with the single field {@code base64}. The
   * values of headers with the same name become an array.
   */
  static String json(Entry entry) {
    ObjectNode node = JSON.createObjectNode().put("sequence", entry.sequence());
    node.set("key", json(entry.key()));
    node.set("payload", json(entry.payload()));
    ObjectNode headers = node.putObject("headers");
    for (Header header : entry.headers()) {
      JsonNode value = json(header.value());
      JsonNode others = headers.get(header.name());
      if (others instanceof ArrayNode all) {
        all.add(value);
      } else {
        headers.set(
            header.name(), others == null ? value : JSON.createArrayNode().add(others).add(value));
      }
    }
    return node.toString();
  }

  /** Returns an entry of an etcd log, with the fields that EtcdEntryConverter gives it. */
  static String json(DecodedEntry entry) {
    ObjectNode node =
        JSON.createObjectNode().put("sequence", entry.sequence()).put("type", entry.type());
    ArrayNode changes = node.putArray("changes");
    for (Operation each : entry.operations()) {
      ObjectNode change = changes.addObject().put("op", each.deletes() ? "delete" : "put");
      change.set("key", json(each.key().toByteArray()));
      if (!each.deletes()) {
        change.set("value", json(each.value().toByteArray()));
      }
    }
    if (entry.range() != null) {
      node.set("range_start", json(bound(entry.range().first())));
      node.set("range_end", json(bound(entry.range().end())));
    }
    return node.toString();
  }

  private static JsonNode json(byte[] bytes) {
    if (bytes == null) {
      return NullNode.getInstance();
    }
    String text = text(bytes);
    return text == null ? JSON.createObjectNode().put("base64", bytes) : TextNode.valueOf(text);
  }

  private static byte[] bound(ByteString key) {
    return key.isEmpty() ? null : key.toByteArray();
  }

  /** Decodes UTF-8, or returns null if the bytes are not valid. */
  private static String text(byte[] bytes) {
    return Utf8.isWellFormed(bytes) ? new String(bytes, StandardCharsets.UTF_8) : null;
  }
}
