/**
 * What subcommands need from their process: signal handling, error messages and exit codes,
 * progress bars, conditions for stopping, the terminal, and temporary files.
 */
package io.picsou.cli.process;
