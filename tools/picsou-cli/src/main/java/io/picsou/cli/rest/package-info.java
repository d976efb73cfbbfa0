/**
 * A client for Kafka Connect's REST API. {@link ConnectClient} fails over between the {@link
 * WorkerAddress}es of one cluster, with the credentials in {@link RestSecurity}. {@link RestLogin}
 * has the matching command-line options.
 */
package io.picsou.cli.rest;
