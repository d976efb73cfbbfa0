/** Addresses, lists and PEM files in the forms that people write them in settings. */
package io.picsou.transport.settings;
