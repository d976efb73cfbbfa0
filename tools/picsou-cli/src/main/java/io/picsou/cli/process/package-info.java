/**
 * What subcommands need from their process: signal handling, error messages and exit codes,
 * progress bars, conditions for stopping, the terminal, the login at Connect's REST API, and
 * temporary files.
 */
package io.picsou.cli.process;
