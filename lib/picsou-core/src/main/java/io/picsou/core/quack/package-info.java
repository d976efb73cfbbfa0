/**
 * Acknowledgments, and what senders conclude from them: who has what, what is lost, and who is slow
 * or gone. {@link io.picsou.core.quack.ReceiverProgress} has what is known of one receiver; the
 * other classes are the rules that read it.
 */
package io.picsou.core.quack;
