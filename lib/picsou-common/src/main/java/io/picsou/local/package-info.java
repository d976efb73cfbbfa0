/**
 * Help for servers that demos, benchmarks and tests start on this machine. It needs the JDK alone.
 */
package io.picsou.local;
