/**
 * What the tasks of one worker report to each other and to the command. Each plugin has its own
 * class loader, so they share it through the worker's MBean server.
 */
package io.picsou.connect.config.internal;
