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
 * <p>Despite its public classes, this package is not a supported API.
 */
package io.picsou.connect.config;
