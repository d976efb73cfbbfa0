/**
 * {@code picsou sim}. {@link SimCommand} runs histories in picsou-sim, and {@link SimReport}
 * formats the result as text or JSON.
 */
package io.picsou.lab.sim;
