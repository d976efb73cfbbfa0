/** Runs the files of a release as users receive them. */
package io.picsou.it.release;
