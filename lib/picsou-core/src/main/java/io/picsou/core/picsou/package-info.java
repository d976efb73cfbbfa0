/** Picsou: the sending and the receiving half of a link, and rules that one of them alone has. */
package io.picsou.core.picsou;
