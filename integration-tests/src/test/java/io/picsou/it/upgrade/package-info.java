/** Upgrades from the previous release, and links between both releases. */
package io.picsou.it.upgrade;
