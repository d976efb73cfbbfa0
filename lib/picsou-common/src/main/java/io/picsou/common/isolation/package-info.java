/**
 * Keeps a plugin's gRPC and Netty from using the libraries on the worker's class path.
 *
 * <p>A plugin's class loader prefers the plugin's classes. But it asks the worker for a class that
 * the plugin lacks, and it lists the service files of both. A worker's class is linked to the
 * worker's copy of its library, so the plugin's copy cannot use it. That affects everything that
 * gRPC and Netty discover at run time:
 *
 * <ul>
 *   <li>gRPC's providers, which {@link io.picsou.common.isolation.GrpcProviders} limits to those of
 *       the plugin;
 *   <li>Netty's binding to OpenSSL, which {@link io.picsou.common.isolation.GrpcTls} uses only if
 *       the plugin has it; and
 *   <li>the optional classes that gRPC looks up by name, for which the plugin archives contain the
 *       module picsou-grpc-stand-ins.
 * </ul>
 *
 * <p>The libraries are not relocated, because users' classes in a plugin may use them. {@code
 * PluginIsolationIT} fails if a new version of a library looks up anything else.
 */
package io.picsou.common.isolation;
