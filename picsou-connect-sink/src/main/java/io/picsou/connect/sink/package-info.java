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
 */
package io.picsou.connect.sink;
