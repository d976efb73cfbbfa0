package io.picsou.cli.process;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * Kafka's client refuses OAuth URLs unless a system property lists them, which protects services
 * from their users' settings. Here, whoever runs the process has chosen the settings.
 */
public final class OauthUrls {
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

  private OauthUrls() {}

  /** Allows the URLs in a client's settings, whose names may have a prefix. */
  public static void allow(Map<String, String> settings) {
    String urls =
        settings.entrySet().stream()
            .filter(each ->
                each.getKey().matches(".*sasl\\.oauthbearer\\.(token|jwks)\\.endpoint\\.url"))
            .map(each -> each.getValue().strip())
            .collect(Collectors.joining(","));
    if (!urls.isEmpty()) {
      System.getProperties().putIfAbsent(ALLOWED_URLS, urls);
    }
  }
}
