/** Follows the failover runbook in containers, and misuses its commands in random rounds. */
package io.picsou.it.failover;
