/** Dispatch: who sends which entries to whom. Every replica computes the same answers. */
package io.picsou.core.schedule;
