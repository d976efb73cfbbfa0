/**
 * The {@code picsou} command. {@link Picsou} lists the subcommands. They parse their options with
 * picocli, and leave the real work to the library modules.
 *
 * <p>The optional module picsou-lab adds itself at run time, through {@link MoreCommands}. No
 * package of the command is a supported API: only its options, output formats and exit codes are.
 */
package io.picsou.cli;
