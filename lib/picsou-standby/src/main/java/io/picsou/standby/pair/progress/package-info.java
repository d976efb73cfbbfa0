/**
 * What a command needs while it waits: a clock, requests in the background, and progress output.
 */
package io.picsou.standby.pair.progress;
