package io.picsou.connect.source.records;

import java.util.Map;

/** Checks a source offset that a user wants to set through the REST API. */
@FunctionalInterface
public interface OffsetValidator {
  /** Throws if the offset is malformed, or if a connector with these settings would not use it. */
  void check(Map<String, String> settings, Map<String, ?> partition, Map<String, ?> offset);
}
