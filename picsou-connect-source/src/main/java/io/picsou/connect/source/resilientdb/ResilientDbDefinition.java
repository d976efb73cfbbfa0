package io.picsou.connect.source.resilientdb;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/**
 * Defines the description, default and valid range of each setting of {@link ResilientDbConfig}.
 */
final class ResilientDbDefinition {
  private ResilientDbDefinition() {}

  static ConfigDef add(ConfigDef def) {
    def.define(
            ResilientDbConfig.SOURCE,
            Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            ValidString.in(ResilientDbConfig.QUERY, ResilientDbConfig.LOG),
            Importance.HIGH,
            "How to read the replica. query: send it queries. Use this only up to ResilientDB"
                + " 1.11, because queries can crash newer replicas. log: read its log files,"
                + " for 1.12.")
        .define(
            ResilientDbConfig.ENDPOINT,
            Type.STRING,
            "",
            Importance.HIGH,
            "For query: the replica's host:port.")
        .define(
            ResilientDbConfig.LOG_PATH,
            Type.STRING,
            "",
            Importance.HIGH,
            "For log: the directory of the replica's recovery_path.")
        .define(
            ResilientDbConfig.REPLICAS,
            Type.INT,
            0,
            atLeast(0),
            Importance.HIGH,
            "For log: the number of replicas in the cluster.")
        .define(
            ResilientDbConfig.REPLICA_IDS,
            Type.LIST,
            "",
            Importance.LOW,
            "For log: the node IDs of the replicas, whose commits count. If empty, they are 1 to"
                + " resilientdb.replicas.")
        .define(
            ResilientDbConfig.PEER_LOG_PATHS,
            Type.LIST,
            "",
            Importance.MEDIUM,
            "For log: directories with copies of other replicas' logs, one for each replica. A"
                + " batch that this replica's log lacks is read from them if f + 1 of them agree,"
                + " where f is the number of Byzantine replicas that the cluster tolerates.");
    return ResilientDbConfig.SERVER.define(addPolling(def), "the replica");
  }

  private static ConfigDef addPolling(ConfigDef def) {
    return def.define(
            ResilientDbConfig.POLL_INTERVAL,
            Type.LONG,
            50L,
            atLeast(1),
            Importance.LOW,
            "Time between polls while there are no new batches.")
        .define(
            ResilientDbConfig.QUERY_ENTRIES,
            Type.INT,
            256,
            between(1, 65_536),
            Importance.LOW,
            "Maximum number of batches in one query.")
        .define(
            ResilientDbConfig.STALL_TIMEOUT,
            Type.LONG,
            60_000L,
            atLeast(1),
            Importance.LOW,
            "Time without a new batch after which the connector logs a warning. The task fails if"
                + " a batch is missing for this long although a later one exists.");
  }
}
