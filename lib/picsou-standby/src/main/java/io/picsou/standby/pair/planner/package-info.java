/**
 * Decides what a command does next with the connectors of a link. {@link ConnectorPlanner#next} is
 * a pure function from a {@link Goal}, a {@link LinkState} and a {@link Journal} to an {@link
 * Action}. It reads no clock, and sends no request.
 *
 * <p>Elapsed time only decides when to try a repair or to give up. A drain counts as verified only
 * by the reports of the sink's tasks.
 */
package io.picsou.standby.pair.planner;
