/**
 * Helpers of {@code ApplierSinkTask}, which applies a log to a target. {@link FailureThrottle}
 * limits how often an unreachable target is reported, and {@link MisplacedCopy} reports a file on
 * the wrong worker.
 */
package io.picsou.connect.sink.internal.apply;
