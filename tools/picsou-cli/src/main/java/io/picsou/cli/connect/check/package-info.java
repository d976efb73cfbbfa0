/**
 * The read-only checks of {@code picsou connect check}, which also run before connectors are
 * registered. For each side, {@link Preflight} runs {@link WorkerCheck}, {@link AcceptedSettings},
 * {@link TopicCheck} and {@link EtcdCheck}, and collects their {@link Finding}s. {@link
 * MemberCheck} and {@link LinkEndsCheck} run only before a running link is changed.
 */
package io.picsou.cli.connect.check;
