/**
 * Helpers for the servers that demos, benchmarks and tests start on the local machine. {@link
 * io.picsou.common.local.LocalPorts} allocates their ports, and {@link
 * io.picsou.common.local.BoundProcess} ensures that they do not outlive the JVM. The package
 * depends only on the JDK.
 */
package io.picsou.common.local;
