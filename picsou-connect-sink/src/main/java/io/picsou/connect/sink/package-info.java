/**
 * The sink connectors. Each reads a log from a topic and passes it on in sequence order: over a
 * link, or into an etcd cluster, a log file or a user's state machine. Offsets are committed only
 * for entries that are durable at the destination.
 *
 * <p>Partition i of the topic is replica i's complete copy of the log. A {@link ReplicaSinkTask}
 * handles one partition: {@link PicsouSinkTask} sends it, and {@link ApplierSinkTask} applies it.
 * {@link PicsouSinkTasks} and {@link EtcdSinkTasks} run one such task for every partition that the
 * worker assigns.
 *
 * <p>The writers are in the libraries, such as {@code LineApplier} in {@code picsou-log}. This
 * module's README names the writer of each connector.
 *
 * <p>Connect clusters store the names of the connector and task classes, so these must not change.
 *
 * <p>A task that applies a log has a {@link SinkTarget}, which opens its appliers. {@link
 * FailureThrottle} limits how often an unreachable target is reported, {@link MisplacedCopy}
 * reports a file on the wrong worker, and {@link RepairGuard} keeps retries away from a file under
 * repair.
 *
 * <p>A task that sends a log offers new entries to a {@link Sender}. If a receiver needs entries
 * that the sender no longer holds in memory, {@link HistoryReplay} reads them from the topic again.
 * If the topic has lost them too, it reports a later snapshot from which the receiver can resume.
 * {@link StallMonitor} reports a link that makes no progress.
 *
 * <p>{@link PerPartitionSinkTask} runs several single-partition tasks inside one Connect task, and
 * distributes the records. The worker has only one poll timeout and one offset commit for all of
 * them, so {@link SharedTimeout} and {@link SharedCommit} merge their requests.
 */
package io.picsou.connect.sink;
