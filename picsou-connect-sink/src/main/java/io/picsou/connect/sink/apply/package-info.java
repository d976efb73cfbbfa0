/**
 * Helpers of {@code ApplierSinkTask}, which applies a log to a target. {@link FailureThrottle}
 * limits how often an unreachable target is reported, {@link MisplacedCopy} reports a file on the
 * wrong worker, and {@link RepairGuard} keeps retries away from a file under repair.
 */
package io.picsou.connect.sink.apply;
