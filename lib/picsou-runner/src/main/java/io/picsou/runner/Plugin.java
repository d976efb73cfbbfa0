package io.picsou.runner;

import java.util.Map;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.connector.Task;

/**
 * A started connector with its only task, which is not started yet.
 *
 * @param name the connector's name
 * @param taskSettings the configuration that the connector created for the task
 */
record Plugin<T extends Task>(
    String name, Connector connector, T task, Map<String, String> taskSettings) {}
