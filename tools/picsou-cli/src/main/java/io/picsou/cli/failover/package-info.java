/** The options and prompts that all commands share which change the role of an etcd cluster. */
package io.picsou.cli.failover;
