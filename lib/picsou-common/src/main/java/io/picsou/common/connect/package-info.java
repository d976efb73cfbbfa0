/**
 * The settings that the source and sink connectors share, their validation, and the errors of their
 * tasks.
 *
 * <p>A connector combines {@link SettingsGroup}s into its {@link ConnectorSettings}, which parses
 * and validates a configuration. It is stricter than Connect: {@link UnknownSettings} rejects
 * misspelt keys, and {@link RuleErrors} finds all violations of rules that involve several keys.
 * {@link RecordSettings}, {@link RsmSettings} and {@link OwnClass} are the shared groups. {@link
 * ConverterSettings} rejects converters that would corrupt entries.
 *
 * <p>What the tasks of one worker report to each other and to the command. Each plugin has its own
 * class loader, so they share it through the worker's MBean server.
 */
package io.picsou.common.connect;
