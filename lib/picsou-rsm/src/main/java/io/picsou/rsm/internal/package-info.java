/** What the readers and appliers share. Not for other programs: it may change in any release. */
package io.picsou.rsm.internal;
