/** Runs the plugins beside other versions of their libraries, and with users' classes in them. */
package io.picsou.it.isolation;
