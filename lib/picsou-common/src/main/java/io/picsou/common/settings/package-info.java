/**
 * Parsers for the values of settings, which links and log readers share. {@code HostPort}, {@code
 * HostPorts} and {@code SettingList} parse addresses and lists.
 *
 * <p>{@code Setting} declares a setting together with how it may change on a running link.
 */
package io.picsou.common.settings;
