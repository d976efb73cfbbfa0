/**
 * What senders and receivers share. {@code EndpointLoop} is the work that the driver does in each
 * cycle: it moves messages between the protocol core, the network and the application. {@code
 * EndpointMetrics} and {@code Progress} define the metrics of an endpoint.
 */
package io.picsou.transport.internal.endpoint;
