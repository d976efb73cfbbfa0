/**
 * Runs several single-partition tasks inside one Connect task. {@link PerPartitionSinkTask} creates
 * them and distributes the records. The worker has only one poll timeout and one offset commit for
 * all of them, so {@link SharedTimeout} and {@link SharedCommit} merge their requests.
 */
package io.picsou.connect.sink.partition;
