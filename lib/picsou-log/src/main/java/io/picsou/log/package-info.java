/**
 * Code that the readers and appliers share: {@code ServerSettings} defines their timeouts and
 * retries, and the common {@code Backoff} applies them. It is not public API, and may change in any
 * release.
 */
package io.picsou.log;
