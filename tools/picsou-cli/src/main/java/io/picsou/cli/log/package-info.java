/**
 * {@code picsou log}: writes, prints and verifies log files, with one class per subcommand. The
 * file format is implemented in picsou-rsm.
 */
package io.picsou.cli.log;
