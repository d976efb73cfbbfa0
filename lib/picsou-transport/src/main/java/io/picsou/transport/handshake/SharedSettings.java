package io.picsou.transport.handshake;

import io.picsou.transport.Wire;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The settings on which both ends of a link must agree. The handshake and the command compare them.
 */
public final class SharedSettings {
  /** A setting that differs, with the values that are in effect at the two ends. */
  public record Difference(String setting, Object first, Object second) {}

  private SharedSettings() {}

  /** Returns the names of the settings. */
  public static Set<String> names() {
    return valuesOf(Wire.Hello.getDefaultInstance()).keySet();
  }

  /** Returns the differences at which two endpoints would refuse each other. */
  public static List<Difference> compare(EndpointIdentity first, EndpointIdentity second) {
    return compareHellos(first.hello(), second.hello());
  }

  static List<Difference> compareHellos(Wire.Hello first, Wire.Hello second) {
    Map<String, Object> others = valuesOf(second);
    return valuesOf(first).entrySet().stream()
        .map(each -> new Difference(each.getKey(), each.getValue(), others.get(each.getKey())))
        .filter(each -> !each.first().equals(each.second()))
        .toList();
  }

  private static Map<String, Object> valuesOf(Wire.Hello hello) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("picsou.link.id", hello.getLink());
    addCluster("picsou.sending", hello.getSending(), values);
    addCluster("picsou.receiving", hello.getReceiving(), values);
    values.put("picsou.strategy", hello.getStrategy());
    values.put("picsou.stripe", hello.getStripe());
    values.put("picsou.stripe.bytes", hello.getStripeBytes());
    values.put("picsou.phi", hello.getPhi());
    values.put("picsou.acks", hello.getAcks());
    return values;
  }

  private static void addCluster(String prefix, Wire.Cluster cluster, Map<String, Object> values) {
    values.put(prefix + ".cluster", cluster.getId());
    values.put(prefix + ".epoch", cluster.getEpoch());
    values.put(prefix + ".replicas", "stakes " + cluster.getStakesList());
    // The default of u follows from r, so r is the likelier cause of a difference.
    values.put(prefix + ".r", cluster.getR());
    values.put(prefix + ".u", cluster.getU());
  }
}
