/**
 * The interfaces between connectors and replicated state machines. A source connector opens a
 * {@link io.picsou.rsm.CommittedLogReader} at the {@link io.picsou.rsm.LogPosition} in its offset.
 * A sink connector passes entries to an {@link io.picsou.rsm.EntryApplier}, which keeps its own
 * checkpoint. Both report failures as an {@link io.picsou.rsm.RsmException}, which says whether to
 * retry.
 *
 * <p>The subpackages implement these interfaces. To add your own state machine, implement {@link
 * io.picsou.rsm.LogReaderFactory} or {@link io.picsou.rsm.EntryApplierFactory}
 * (docs/own-state-machine.md).
 */
package io.picsou.rsm;
