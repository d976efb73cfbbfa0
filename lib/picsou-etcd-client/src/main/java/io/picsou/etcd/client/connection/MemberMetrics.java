package io.picsou.etcd.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Doubles;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.EtcdEndpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The page {@code /metrics} at a member's client URL. Before etcd 3.6, only it reports the quota.
 *
 * @param text the page, or an empty string if the member does not serve it
 */
public record MemberMetrics(String text) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberMetrics.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 8 << 20;

  public static MemberMetrics read(EtcdConfig config, String url) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(url + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
      try {
        if (connection instanceof HttpsURLConnection secure) {
          String host = EtcdEndpoint.parse(EtcdConfig.ENDPOINTS, url).address().host();
          secure.setSSLSocketFactory(config.sslSocketFactory(host));
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        return new MemberMetrics(read(connection.getInputStream()));
      } finally {
        connection.disconnect();
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("Cannot read the metrics of etcd member {}", url, e);
      return new MemberMetrics("");
    }
  }

  private static String read(InputStream page) throws IOException {
    long start = System.nanoTime();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    byte[] buffer = new byte[1 << 16];
    for (int count = page.read(buffer); count >= 0; count = page.read(buffer)) {
      text.write(buffer, 0, count);
      if (text.size() > MAX_BYTES || System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IOException("the page is too large or too slow");
      }
    }
    return text.toString(UTF_8);
  }

  /** Returns the value of a gauge without labels, or 0 if the page has none. */
  public long gauge(String name) {
    Double value =
        text.lines()
            .filter(line -> line.startsWith(name + " "))
            .findFirst()
            .map(line -> Doubles.tryParse(line.substring(name.length()).strip()))
            .orElse(null);
    return value == null ? 0 : value.longValue();
  }
}
