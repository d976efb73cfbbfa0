package io.picsou.standby.failover;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.standby.failover.RescueFile.Entry;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads the entries of a rescue file of any version, as any editor saves it. Several files may have
 * been concatenated. A file is known to be complete only when {@link #next} has returned null. Not
 * thread-safe.
 */
public final class RescueReader implements Closeable {
  /** Files of version 1 have no last line that shows that they are complete. */
  private static final String HEADER_V1 = "picsou rescue file v1";

  /**
   * This is enough for a value of 10 MB, the most that etcd recommends, with every byte escaped.
   */
  private static final int MAX_LINE_CHARS = 32 << 20;

  private final String name;
  private final Reader text;
  private long lineNumber;
  private boolean lineHasBreak;
  private boolean afterCarriageReturn;
  private boolean hasHeader;
  private boolean version1;
  private boolean awaitsEnd;

  /** The file is not a complete rescue file. The message names the file, the line and the fix. */
  public static final class InvalidFileException extends IOException {
    private static final long serialVersionUID = 1;

    private InvalidFileException(String message) {
      super(message);
    }
  }

  /**
   * Reads from a stream, which {@link #close} closes.
   *
   * @param name the name of the file in messages
   */
  public RescueReader(String name, InputStream bytes) throws IOException {
    InputStream buffered = new BufferedInputStream(bytes);
    buffered.mark(4);
    Charset charset = charset(HexFormat.of().formatHex(buffered.readNBytes(4)));
    buffered.reset();
    this.name = name;
    this.text = new BufferedReader(new InputStreamReader(buffered, charset));
  }

  /** A file starts with a byte order mark or an ASCII character, so its first bytes suffice. */
  private static Charset charset(String hex) {
    if (hex.matches("(fffe|..00)0000")) {
      return Charset.forName("UTF-32LE");
    }
    if (hex.startsWith("0000")) {
      return Charset.forName("UTF-32BE");
    }
    if (hex.matches("(fffe|..00).*")) {
      return UTF_16LE;
    }
    return hex.matches("(feff|00).*") ? UTF_16BE : UTF_8;
  }

  /**
   * Returns the next entry, or null at the end of the file.
   *
   * @throws InvalidFileException if a line is invalid, or the file may have lost its end
   */
  public Entry next() throws IOException {
    for (String line = readLine(); line != null; line = readLine()) {
      List<String> words = RescueLine.words(line);
      if (words.isEmpty()) {
        continue;
      }
      if (RescueLine.matches(words, RescueFile.HEADER) || RescueLine.matches(words, HEADER_V1)) {
        checkComplete();
        hasHeader = true;
        version1 = RescueLine.matches(words, HEADER_V1);
        awaitsEnd = !version1;
      } else if (!hasHeader) {
        throw noHeader(String.join(" ", words).matches("picsou rescue file v\\d+"));
      } else if (RescueLine.matches(words, RescueFile.END)) {
        awaitsEnd = false;
      } else {
        return entry(words);
      }
    }
    if (!hasHeader) {
      throw noHeader(false);
    }
    checkComplete();
    return null;
  }

  private Entry entry(List<String> words) throws InvalidFileException {
    if (!lineHasBreak) {
      checkComplete();
      if (version1) {
        throw invalid(
            "the last line has no line break, so the file may have been cut short. Copy the file"
                + " again. If the line is complete, add a line break");
      }
    }
    try {
      return RescueLine.entry(words);
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  private void checkComplete() throws InvalidFileException {
    if (awaitsEnd) {
      throw invalid(
          ("the line '%s' is missing, so the file may have been cut short. Copy the file again. To"
                  + " load what is there, delete the last entry unless it is complete, and add"
                  + " that line")
              .formatted(RescueFile.END));
    }
  }

  private InvalidFileException noHeader(boolean otherVersion) {
    return invalid(
        otherVersion
            ? "this release cannot read this version of a rescue file; use the one that wrote it"
            : "expected '" + RescueFile.HEADER + "'");
  }

  /** Unlike {@link BufferedReader#readLine}, this is bounded, and notes how the line ends. */
  private String readLine() throws IOException {
    int next = text.read();
    if (next == '\n' && afterCarriageReturn) {
      next = text.read();
    }
    if (next < 0) {
      return null;
    }
    lineNumber++;
    StringBuilder line = new StringBuilder();
    while (next >= 0 && next != '\n' && next != '\r') {
      if (line.length() == MAX_LINE_CHARS) {
        throw invalid("the line has more than " + MAX_LINE_CHARS + " characters");
      }
      line.append((char) next);
      next = text.read();
    }
    lineHasBreak = next >= 0;
    afterCarriageReturn = next == '\r';
    return line.toString();
  }

  private InvalidFileException invalid(String problem) {
    return new InvalidFileException("%s:%s: %s".formatted(name, Math.max(1, lineNumber), problem));
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
