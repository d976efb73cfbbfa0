/**
 * Helpers for the servers that demos, benchmarks and tests start on the local machine. {@link
 * io.picsou.local.LocalPorts} allocates their ports, and {@link io.picsou.local.BoundProcess}
 * ensures that they do not outlive the JVM. The package depends only on the JDK.
 */
package io.picsou.local;
