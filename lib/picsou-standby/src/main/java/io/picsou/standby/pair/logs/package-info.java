/**
 * What {@code picsou connect} learns about a log file and its copies. The command reads no file
 * itself. It asks the tasks, through the workers' REST API.
 *
 * <p>A {@link io.picsou.standby.pair.logs.LinkView} holds the connectors and their metrics, from
 * which {@link io.picsou.standby.pair.logs.LogStatus} finds the lag or the broken hop. {@link
 * io.picsou.standby.pair.logs.RemoteDigests} supplies the hashes for a {@link
 * io.picsou.standby.pair.logs.DigestComparison}.
 */
package io.picsou.standby.pair.logs;
