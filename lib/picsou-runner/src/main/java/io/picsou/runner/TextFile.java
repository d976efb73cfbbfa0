package io.picsou.runner;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the text files that users write for the command. They are in UTF-8, or in the encoding that
 * a byte-order mark specifies. Invalid bytes are an error, and no other encoding is guessed.
 */
public final class TextFile {
  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final Pattern INVALID_ESCAPE =
      Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*\\\\u(?![0-9a-fA-F]{4})");

  private TextFile() {}

  /**
   * Returns the text of a file, without its byte-order mark.
   *
   * @throws InvalidConfigurationException if it cannot be read; the message names the file and
   *     line, and says what to do
   */
  public static String read(Path file) {
    try {
      return decode(file, Files.readAllBytes(file));
    } catch (NoSuchFileException e) {
      throw invalid(file + ": there is no such file");
    } catch (IOException e) {
      throw invalid(file + ": cannot be read: " + e);
    }
  }

  /**
   * The settings in a properties file.
   *
   * @throws InvalidConfigurationException as {@link #read}
   */
  public static Properties properties(Path file) {
    return properties(file, read(file));
  }

  /**
   * Returns whether a file is meant to be JSON, even if it is malformed: its text begins with a
   * brace, or its name ends in {@code .json}.
   */
  public static boolean isJson(Path file, String text) {
    return text.stripLeading().startsWith("{")
        || file.toString().toLowerCase(Locale.ROOT).endsWith(".json");
  }

  static Properties properties(Path file, String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      Matcher wrong = INVALID_ESCAPE.matcher(text);
      String location =
          wrong.find() ? location(file, text.substring(0, wrong.end())) : file.toString();
      throw invalid(location + ": \\u needs four hexadecimal digits; write a backslash as \\\\");
    }
    return properties;
  }

  private static String decode(Path file, byte[] bytes) {
    Charset charset = charset(bytes);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = charset.newDecoder().decode(in, out, true);
    String text = out.flip().toString();
    int zero = text.indexOf('\0');
    if (zero >= 0) {
      throw invalid(
          location(file, text.substring(0, zero))
              + ": there is a zero byte, as in UTF-16 without a byte-order mark; save it as UTF-8");
    }
    if (result.isError()) {
      throw invalid(
          String.format(
              Locale.ROOT,
              "%s: byte %02X is not %s, so the file has another encoding; save it as UTF-8",
              location(file, text),
              in.get(),
              charset));
    }
    return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
  }

  private static Charset charset(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ((bytes[0] & 0xFF) << 8) | (bytes[1] & 0xFF);
    return switch (mark) {
      case 0xFEFF -> UTF_16BE;
      case 0xFFFE -> UTF_16LE;
      default -> UTF_8;
    };
  }

  /** Names the file, and the line on which the given prefix of its text ends. */
  private static String location(Path file, String text) {
    return file + ", line " + (1 + text.chars().filter(c -> c == '\n').count());
  }

  private static InvalidConfigurationException invalid(String problem) {
    return new InvalidConfigurationException(List.of(problem));
  }
}
