/**
 * Finds the files of a rotated text log (docs/connectors/rotation.md). It is not public API.
 *
 * <p>Every decision rests on one {@code Scan} of the {@code LogDirectory}, and a {@code FileView}
 * shows each file as it was scanned. The {@code NameTemplate} alone orders the files into a {@code
 * Listing}, which says whether one follows another. No time decides an order.
 *
 * <p>{@code StartFinder} finds the file of an offset, and {@code RotationCursor} keeps the position
 * from one listing to the next. Both compare each listing with the {@code ListingRecord} of the
 * previous one, and throw a {@code ContinuityException} instead of guessing.
 */
package io.picsou.log.rotation;
