package io.picsou.connect.source.algorand;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes MessagePack as Algorand does: the shortest form, keys in order. */
final class MessagePackWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private MessagePackWriter() {}

  static byte[] of(Object value) {
    MessagePackWriter pack = new MessagePackWriter();
    pack.write(value);
    return pack.out.toByteArray();
  }

  private void write(Object value) {
    if (value instanceof Map<?, ?> map) {
      head(0x80, 0xde, map.size());
      new TreeMap<>(map)
          .forEach((key, each) -> {
            write(key);
            write(each);
          });
    } else if (value instanceof List<?> list) {
      head(0x90, 0xdc, list.size());
      list.forEach(this::write);
    } else if (value instanceof String text) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      if (bytes.length < 32) {
        out.write(0xa0 + bytes.length);
      } else {
        shortest(0xd9, bytes.length);
      }
      out.writeBytes(bytes);
    } else if (value instanceof byte[] bytes) {
      shortest(0xc4, bytes.length);
      out.writeBytes(bytes);
    } else if (value instanceof Boolean truth) {
      out.write(truth ? 0xc3 : 0xc2);
    } else {
      whole(((Number) value).longValue());
    }
  }

  private void head(int shortForm, int longForm, int size) {
    if (size < 16) {
      out.write(shortForm + size);
    } else {
      out.write(longForm);
      number(size, 2);
    }
  }

  private void whole(long value) {
    if (value >= 0 && value < 0x80) {
      out.write((int) value);
    } else {
      shortest(0xcc, value);
    }
  }

  /** Writes a number in 1, 2, 4 or 8 bytes. The types of these widths are consecutive. */
  private void shortest(int firstType, long value) {
    int step = 0;
    while (step < 3 && (value >>> (Byte.SIZE << step)) != 0) {
      step++;
    }
    out.write(firstType + step);
    number(value, 1 << step);
  }

  private void number(long value, int bytes) {
    for (int i = bytes - 1; i >= 0; i--) {
      out.write((int) (value >>> (i * Byte.SIZE)));
    }
  }
}
