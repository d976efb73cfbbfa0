/**
 * The Connect side of change data capture for etcd (docs/connectors/change-data-capture.md).
 *
 * <p>One {@link PrefixReader} per prefix runs a change stream on its own thread, and fills the
 * task's {@link ChangeBuffer}. {@link ChangeRecords} turns what the task takes from there into
 * records with Debezium's envelope, and with the source offsets that {@link CaptureOffset} defines.
 *
 * <p>{@link PrefixList} records which prefixes have an offset, and the {@link Coverage} of each.
 * From that, {@link StartPlan} decides whether a task may resume with its settings.
 */
package io.picsou.connect.source.capture;
