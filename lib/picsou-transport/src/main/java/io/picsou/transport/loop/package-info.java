/**
 * The threading of an endpoint. {@code Driver} is its event loop, which sleeps for the {@code
 * LingerTime} between cycles so that work is batched. {@code FrameQueue} passes frames between the
 * driver and the application's threads.
 */
package io.picsou.transport.loop;
