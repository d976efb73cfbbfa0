/**
 * The options and the output of {@code picsou connect}. Each command reads the pair file, and
 * leaves the work to the module picsou-standby.
 */
package io.picsou.cli.connect;
