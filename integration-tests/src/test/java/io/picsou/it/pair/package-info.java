/** Operates pairs with {@code picsou connect} on real workers. */
package io.picsou.it.pair;
