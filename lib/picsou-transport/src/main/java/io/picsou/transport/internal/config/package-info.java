/**
 * The settings of a link. {@code LinkKeys} names them, and {@code LinkDefinition} adds them to a
 * {@code ConfigDef}, one {@code SettingGroup} at a time. {@code LinkConfig} reads them, and uses
 * {@code ReplicaList} and {@code SigningKeys} for the values that have their own syntax.
 */
package io.picsou.transport.internal.config;
