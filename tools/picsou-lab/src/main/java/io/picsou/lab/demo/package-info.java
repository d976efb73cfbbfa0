/**
 * The scenario of {@code picsou demo}. {@link Demo} commits a {@link DemoWorkload} to the log files
 * of the {@link SendingCluster}, runs each replica as a {@link ReplicaProcess}, and kills some of
 * them. It samples the deliveries in a {@link DemoTimeline}, checks the copies with {@link
 * LogComparison}, and returns a {@link DemoReport}.
 */
package io.picsou.lab.demo;
