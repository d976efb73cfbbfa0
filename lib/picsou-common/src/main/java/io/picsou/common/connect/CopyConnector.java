package io.picsou.common.connect;

import java.util.Map;

/** A sink connector whose target is a copy of a log file. */
public interface CopyConnector {
  /**
   * Returns the fingerprint of the copy's entries up to this one, as the text of a record header.
   * It is that of an empty log if the copy cannot be read.
   */
  String fingerprint(Map<String, String> settings, long last);

  /**
   * Returns the last entries of a copy that reaches at least this one, as text. There are none if
   * it cannot be read.
   */
  String tail(Map<String, String> settings, long last);

  /**
   * Reads the copy up to an entry, and returns its running checksum as text. That is empty if the
   * copy cannot be read.
   */
  String checksum(Map<String, String> settings, long last);
}
