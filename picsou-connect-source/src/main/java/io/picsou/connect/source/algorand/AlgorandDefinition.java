package io.picsou.connect.source.algorand;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/** Defines the description, default and valid range of each setting of {@link AlgorandConfig}. */
final class AlgorandDefinition {
  private AlgorandDefinition() {}

  static ConfigDef add(ConfigDef def) {
    def.define(
            AlgorandConfig.ENDPOINT,
            Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            new ConfigDef.NonEmptyString(),
            Importance.HIGH,
            "Address of this replica's node, as http://host:port or https://host:port.")
        .define(
            AlgorandConfig.TOKEN,
            Type.PASSWORD,
            ConfigDef.NO_DEFAULT_VALUE,
            Importance.HIGH,
            "Content of the node's algod.token file. Leave it empty if the node requires no"
                + " token.")
        .define(
            AlgorandConfig.SSL_CA,
            Type.STRING,
            "",
            Importance.MEDIUM,
            "PEM file with the CA certificates to trust for https. If empty, the JVM's trust"
                + " store is used.")
        .define(
            AlgorandConfig.BASE_ROUND,
            Type.LONG,
            0L,
            atLeast(0),
            Importance.MEDIUM,
            "The round before entry 1. Use the same value for every replica, and never change"
                + " it.")
        .define(
            AlgorandConfig.CATCH_UP_REQUESTS,
            Type.INT,
            8,
            between(1, 64),
            Importance.LOW,
            "Number of blocks that the connector requests in parallel while it catches up.")
        .define(
            AlgorandConfig.ON_PRUNED,
            Type.STRING,
            "fail",
            ValidString.in("fail"),
            Importance.LOW,
            "What to do if the node has pruned the next round. fail: stop with an error.");
    return AlgorandConfig.SERVER.define(def, "the node");
  }
}
