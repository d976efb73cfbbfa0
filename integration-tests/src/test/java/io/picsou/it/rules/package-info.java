/** Checks the architecture, the public API and the conventions of the tests. */
package io.picsou.it.rules;
