/** Helpers for the code that carries or observes messages. They are not public API. */
package io.picsou.core.protocol.internal;
