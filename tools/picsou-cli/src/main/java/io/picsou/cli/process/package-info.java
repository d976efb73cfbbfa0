/**
 * What subcommands need from their process: error messages and exit codes, conditions for stopping,
 * the terminal, and temporary files.
 */
package io.picsou.cli.process;
