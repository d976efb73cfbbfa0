/** Tests connectors that are registered directly, without a pair file. */
package io.picsou.it.connectors;
