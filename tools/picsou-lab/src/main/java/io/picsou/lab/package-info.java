/**
 * The commands with which users try and measure Picsou. {@link LabCommands} adds them to the {@code
 * picsou} command, which does not depend on this module.
 */
package io.picsou.lab;
