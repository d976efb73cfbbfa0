/**
 * Parsers for the values of settings, which links and log readers share. {@code HostPort}, {@code
 * HostPorts} and {@code SettingList} parse addresses and lists. {@code PemFile} and {@code
 * OwnCertificate} read certificates and keys.
 *
 * <p>{@code Setting} declares a setting together with how it may change on a running link.
 */
package io.picsou.common.settings;
