/**
 * Virtual time. Everything in a simulation runs as an action of one {@code EventQueue}, in a
 * deterministic order. {@code TraceHash} condenses the events into one number, which shows whether
 * two runs were identical.
 */
package io.picsou.sim.event;
