/**
 * Helpers of {@code ApplierSinkTask}, which applies a log to a target. {@link FailureThrottle}
 * limits how often an unreachable target is reported.
 */
package io.picsou.connect.sink.internal.apply;
