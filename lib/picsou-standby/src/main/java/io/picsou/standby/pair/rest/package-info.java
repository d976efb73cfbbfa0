/**
 * A client for Kafka Connect's REST API. {@link ConnectClient} fails over between the {@link
 * WorkerAddress}es of one cluster, with the credentials in {@link RestSecurity}.
 */
package io.picsou.standby.pair.rest;
