/**
 * The implementation of the endpoints. It is not public API, and may change in any release.
 *
 * <p>An endpoint runs a protocol core on the thread from {@code loop}, and connects it to the
 * network in {@code peer}. That package builds on {@code address}, {@code handshake}, {@code codec}
 * and {@code grpc}. {@code config} defines the settings.
 */
package io.picsou.transport.internal;
