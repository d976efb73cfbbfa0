/** Garbage collection: what replicas hold, and for how long (docs/protocol.md, section 7). */
package io.picsou.core.gc;
