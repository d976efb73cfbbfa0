/**
 * The read-only checks of {@code picsou connect check}, which also run before connectors are
 * registered. For each side, {@link Preflight} runs {@link WorkerCheck}, {@link AcceptedSettings},
 * {@link TopicCheck} and {@link EtcdCheck}, and collects their {@link Finding}s. {@link
 * LinkEndsCheck} and {@link TlsCheck} compare the two sides. {@link MemberCheck} runs only before a
 * running link is changed.
 *
 * <p>The same code chooses what to register. {@link Tuning} has the optional defaults of
 * connectors, {@link NewTopicChoice} those of topics, and {@link Precedents} what is known to work.
 */
package io.picsou.standby.pair.check;
