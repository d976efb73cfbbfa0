/**
 * Stand-ins for grpc-census, whose classes gRPC looks up whenever it builds a channel or a server.
 * The worker's classes would return interceptors for the worker's copy of gRPC, which the plugin's
 * copy cannot use.
 */
package io.grpc.census;
