/**
 * The commands with which users try and measure Picsou. {@link LabCommands} adds them to the {@code
 * picsou} command, which does not depend on this module.
 *
 * <p>{@link SimCommand} runs histories in picsou-sim, and {@link SimReport} formats the result as
 * text or JSON.
 */
package io.picsou.lab;
