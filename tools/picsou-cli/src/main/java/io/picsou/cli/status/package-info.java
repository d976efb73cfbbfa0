/**
 * {@code picsou status}. {@link StatusCommand} queries all workers in parallel: {@link
 * ConnectorReader} over REST, and {@link WorkerJmx} over JMX. {@link Status} joins the responses
 * and computes each connector's lag, {@link Verdict} lists the problems, and {@link StatusText}
 * prints the result.
 */
package io.picsou.cli.status;
