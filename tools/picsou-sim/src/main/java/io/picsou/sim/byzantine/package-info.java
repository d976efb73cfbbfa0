/**
 * Byzantine replicas. Each is a correct protocol instance inside a {@code ByzantineProtocol}, whose
 * {@code ByzantineBehavior} rewrites, adds or drops messages.
 *
 * <p>{@code SenderBehavior} and {@code ReceiverBehavior} list the behaviors that a scenario can
 * use, each with its {@code BehaviorKind}. Most are built from {@code Rewrites}, and those that
 * need state have a class of their own.
 */
package io.picsou.sim.byzantine;
