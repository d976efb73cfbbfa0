package io.picsou.runner;

/**
 * The progress of one connector.
 *
 * @param connector its name
 * @param state whether its task is still running
 * @param records how many records its task has produced or consumed since the start
 * @param confirmed how many of those are durable
 */
public record ConnectorProgress(
    String connector, ConnectorState state, long records, long confirmed) {}
