package org.apache.kafka.connect.runtime;

import java.util.Map;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** A context whose package makes a task behave as it does in a Connect worker. */
public record FakeWorkerContext(
    Map<String, String> configs, OffsetStorageReader offsetStorageReader)
    implements SourceTaskContext {}
