/**
 * The scenario of {@code picsou demo}. {@link Demo} commits a {@link DemoWorkload} to the log files
 * of the {@link SendingCluster}, runs each replica as a {@link ReplicaProcess}, and kills some of
 * them. It samples the deliveries in a {@link DemoTimeline}, checks the copies with {@link
 * LogComparison}, and returns a {@link DemoReport}.
 *
 * <p>{@link DemoPage} renders the demo's report as a self-contained page, with a {@link
 * DeliveryChart}. The benchmarks use {@link HtmlDocument} too, so that all reports have one style.
 */
package io.picsou.lab.demo;
