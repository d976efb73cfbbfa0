/** {@code Setting} declares a setting together with how it may change on a running link. */
package io.picsou.transport.internal.settings;
