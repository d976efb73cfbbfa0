package io.picsou.common.connect;

import io.picsou.common.Setting;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Whether a sender is connected to a receiver. Validation is the only request that Connect's REST
 * API passes to a plugin, so a worker reports on its receivers as the recommended values of a
 * setting.
 */
public record PathReport(int sender, int receiver, boolean isConnected) {
  public static final String SETTING = "picsou.worker.check.paths";

  private static final Pattern FORM =
      Pattern.compile("sender-(\\d{1,9}) receiver-(\\d{1,9}) (up|down)");

  /** Adds the setting by which the command asks for the reports. */
  public static ConfigDef define(ConfigDef def) {
    return Setting.inPlace(def, SETTING, ConfigDef.Type.STRING, "")
        .importance(ConfigDef.Importance.LOW)
        .recommendedBy(new Reporter())
        .documentedAs(
            "The ID of a link. A validation then lists, as recommended values, which senders are connected to"
                + " the link's receivers on that worker. picsou connect status uses it, and tasks ignore it.");
  }

  /** Parses a report, and returns nothing for any other text. */
  public static Optional<PathReport> parse(String text) {
    return Optional.of(FORM.matcher(text))
        .filter(Matcher::matches)
        .map(form ->
            new PathReport(
                Integer.parseInt(form.group(1)),
                Integer.parseInt(form.group(2)),
                form.group(3).equals("up")));
  }

  private static final class Reporter implements ConfigDef.Recommender {
    @Override
    public List<Object> validValues(String name, Map<String, Object> config) {
      if (!(config.get(name) instanceof String link) || link.isEmpty()) {
        return List.of();
      }
      MBeanServer server = ManagementFactory.getPlatformMBeanServer();
      try {
        List<Object> reports = new ArrayList<>();
        ObjectName paths =
            new ObjectName(
                "io.picsou:type=receiver-peer,peer=sender-*,*,link=" + ObjectName.quote(link));
        for (ObjectName path : server.queryNames(paths, null)) {
          boolean isUp = ((Number) server.getAttribute(path, "Connected")).longValue() > 0;
          reports.add(
              "%s receiver-%s %s"
                  .formatted(
                      path.getKeyProperty("peer"),
                      path.getKeyProperty("replica"),
                      isUp ? "up" : "down"));
        }
        return reports;
      } catch (JMException e) {
        return List.of(); // A receiver has just stopped.
      }
    }

    @Override
    public boolean visible(String name, Map<String, Object> config) {
      return false;
    }
  }
}
