/**
 * Finds the files of a rotated text log (docs/connectors/rotation.md). It is not public API.
 *
 * <p>Every decision rests on one {@code Listing} of the {@code LogDirectory}, and a {@code
 * FileView} shows each file as it was listed. {@code RotationOrder} says which file follows which.
 * Within a {@code NamingScheme}, the names and the {@code RecordedOrder} decide that, and {@code
 * NameOrder} consults modification times only where they leave a choice.
 *
 * <p>{@code StartFinder} finds the file of an offset. {@code RotationCursor} keeps the position
 * from one listing to the next, and lets {@code UnreadFiles} report what it will not read. Both
 * return a {@code Lookup}.
 */
package io.picsou.rsm.internal.rotation;
