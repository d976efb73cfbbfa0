/**
 * The settings of a link. {@code LinkKeys} declares them. {@code LinkConfig} reads them, and uses
 * {@code ReplicaList} and {@code SigningKeys} for the values that have their own syntax.
 */
package io.picsou.transport.config;
