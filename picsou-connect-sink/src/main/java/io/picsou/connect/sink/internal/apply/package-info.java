/**
 * Helpers of {@code ApplierSinkTask}, which applies a log to a target.
 *
 * <p>The target, not the committed offset, determines which entry comes next. {@link
 * ResumeOffsetSearch} finds that entry in the topic if the target is behind the consumer. {@link
 * FailureThrottle} limits how often an unreachable target is reported.
 */
package io.picsou.connect.sink.internal.apply;
