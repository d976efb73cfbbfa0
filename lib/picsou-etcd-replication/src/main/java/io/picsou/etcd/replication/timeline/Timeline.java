package io.picsou.etcd.replication.timeline;

import io.picsou.etcd.replication.codec.Field;
import java.util.List;
import java.util.Locale;

/**
 * A part of a cluster's history in which no source has connected again. A cluster cannot go back in
 * time without ending its connections, so its two histories continue in different timelines. The
 * stored form is {@code NUMBER:ID:FIRST:LAST:DIGEST}. Immutable.
 *
 * @param number counts from the {@link #firstNumber} of its cluster
 * @param id is random, because both histories use the next number
 * @param first the revision that began the timeline
 * @param last the revision of its latest {@link Anchor}
 * @param digest the {@link HistoryDigest} up to that revision
 */
public record Timeline(long number, int id, long first, long last, int digest) {
  /** Stands for the revision of the write that stores it, which its writer cannot know. */
  static final long THIS_REVISION = 0;

  /** The distance between the first numbers of two clusters. */
  private static final long NUMBERS_PER_CLUSTER = 1_000_000_000;

  /** Reads the stored form, and throws an {@link IllegalArgumentException} for any other text. */
  static Timeline of(Field field) {
    List<Field> parts = field.parts(5);
    return new Timeline(
        parts.get(0).number(),
        parts.get(1).checksum(),
        parts.get(2).number(),
        parts.get(3).number(),
        parts.get(4).checksum());
  }

  /**
   * Returns the number of a cluster's first timeline. It is random, so that later numbers still
   * identify the cluster when that timeline is forgotten.
   */
  static long firstNumber(int random) {
    return Math.floorMod(random, NUMBERS_PER_CLUSTER - 1) * NUMBERS_PER_CLUSTER + 1;
  }

  /**
   * Returns whether this timeline is of the same cluster as another one, and more than a distance
   * later.
   */
  boolean follows(Timeline earlier, long distance) {
    return number - earlier.number > distance && number - earlier.number < NUMBERS_PER_CLUSTER / 2;
  }

  /** Replaces {@link #THIS_REVISION}. */
  Timeline writtenAt(long revision) {
    return new Timeline(
        number,
        id,
        first == THIS_REVISION ? revision : first,
        last == THIS_REVISION ? revision : last,
        digest);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%d:%08x:%d:%d:%08x", number, id, first, last, digest);
  }
}
