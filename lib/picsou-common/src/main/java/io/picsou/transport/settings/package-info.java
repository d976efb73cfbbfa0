/**
 * Parsers for the values of settings, which links and log readers share. {@code HostPort}, {@code
 * HostPorts} and {@code SettingList} parse addresses and lists. {@code PemFile} and {@code
 * OwnCertificate} read certificates and keys.
 */
package io.picsou.transport.settings;
