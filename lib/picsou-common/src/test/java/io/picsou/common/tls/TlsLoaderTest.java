package io.picsou.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every secret in these tests contains "sesame", which no message may show. */
class TlsLoaderTest {
  private static final X509Bundle OWN = issue();

  @TempDir private Path directory;
  private final Map<String, String> settings = new HashMap<>();

  private static X509Bundle issue() {
    try {
      return new CertificateBuilder()
          .subject("CN=x")
          .setIsCertificateAuthority(true)
          .buildSelfSigned();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static ConfigDef definition(String prefix) {
    ConfigDef definition = new ConfigDef();
    StoreSettings.define(
        prefix,
        (key, type, value, doc) ->
            definition.define(key, type, value, ConfigDef.Importance.LOW, doc));
    return definition;
  }

  private void set(String name, Object value) {
    settings.put("x.ssl." + name, value.toString());
  }

  private TlsLoader loader() {
    AbstractConfig config = new AbstractConfig(definition("x."), settings, false);
    return new TlsLoader(StoreSettings.of("x.", config), null, null, null);
  }

  /** Writes a store with these keys, which trusts {@link #OWN}, and sets it as both stores. */
  private Path useStore(String type, String keyPassword, X509Bundle... keys) throws Exception {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    store.setCertificateEntry("ca", OWN.getCertificate());
    for (X509Bundle each : keys) {
      store.setKeyEntry(
          "key" + store.size(),
          each.getKeyPair().getPrivate(),
          keyPassword.toCharArray(),
          each.getCertificatePath());
    }
    Path file = directory.resolve("store");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, "sesame".toCharArray());
    }
    set("keystore.location", file);
    set("keystore.password", "sesame");
    set("truststore.location", file);
    set("truststore.password", "sesame");
    return file;
  }

  private void useInline(String key) {
    set("keystore.type", "PEM");
    set("keystore.key", key);
    set("keystore.certificate.chain", OWN.getCertificatePEM());
    set("truststore.type", "PEM");
    set("truststore.certificates", OWN.getCertificatePEM());
  }

  private void assertLoads() {
    OwnCertificate own = loader().own();
    assertThat(own.chain()).containsExactly(OWN.getCertificate());
    assertThat(own.key().getEncoded()).isEqualTo(OWN.getKeyPair().getPrivate().getEncoded());
    assertThat(loader().trusted()).containsOnly(OWN.getCertificate());
  }

  private void assertWrong(String name, String reason) {
    assertThatThrownBy(
            () -> {
              loader().own();
              loader().trusted();
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("configuration x.ssl." + name + ":", reason)
        .hasMessageNotContainingAny("sesame", "-----");
  }

  @Test
  void namesTypesAndDefaultsAreThoseOfKafka() {
    Map<String, ConfigKey> kafka = new ConfigDef().withClientSslSupport().configKeys();
    assertThat(definition("").configKeys().values())
        .hasSize(10)
        .allSatisfy(key -> {
          assertThat(key.type).isEqualTo(kafka.get(key.name).type);
          assertThat(key.defaultValue).isEqualTo(kafka.get(key.name).defaultValue);
        });
  }

  @Test
  void emptySettingsCountAsAbsent() {
    definition("x.").names().forEach(name -> settings.put(name, ""));
    assertThat(loader().own()).isNull();
    assertThat(loader().trusted()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"JKS,JKS", "PKCS12,PKCS12", "PKCS12,''"})
  void readsAStoreWithItsPassword(String format, String type) throws Exception {
    useStore(format, "sesame", OWN);
    set("keystore.type", type);
    set("truststore.type", type);
    assertLoads();
    set("keystore.password", "not-sesame");
    assertWrong("keystore.password", "is not the password");
  }

  @Test
  void aKeyMayHaveItsOwnPassword() throws Exception {
    useStore("JKS", "key-sesame", OWN);
    assertWrong("key.password", "does not decrypt");
    set("key.password", "key-sesame");
    assertLoads();
  }

  @Test
  void onlyAJksTrustStoreOpensWithoutItsPassword() throws Exception {
    useStore("JKS", "sesame", OWN);
    set("truststore.password", "");
    assertLoads();
    useStore("PKCS12", "sesame", OWN);
    set("truststore.password", "");
    assertWrong("truststore.location", "set x.ssl.truststore.password");
  }

  @Test
  void aKeyStoreNeedsExactlyOneKey() throws Exception {
    useStore("JKS", "sesame");
    assertWrong("keystore.location", "no private key entry");
    useStore("JKS", "sesame", OWN, issue());
    assertWrong("keystore.location", "several private key entries");
  }

  @ParameterizedTest
  @CsvSource({
    "keystore.password, '', keystore.password, is not the password",
    "keystore.location, '', keystore.location, set both",
    "keystore.location, missing, keystore.location, no readable file",
    "keystore.location, -----BEGIN sesame, keystore.location, must name a file",
    "keystore.type, P12, keystore.type, no such type",
    "keystore.type, PEM, keystore.password, has no password",
    "keystore.key, sesame, keystore.location, x.ssl.keystore.key is set too",
    "keystore.certificate.chain, sesame, keystore.key, set both",
    "truststore.password, not-sesame, truststore.password, is not the password",
    "truststore.location, '', truststore.location, set both",
    "truststore.certificates, sesame, truststore.location, is set too"
  })
  void namesTheSettingThatIsWrong(String name, String value, String named, String reason)
      throws Exception {
    useStore("JKS", "sesame", OWN);
    set(name, value);
    assertWrong(named, reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", " ", ""})
  void readsInlinePemWithAnyLineBreaks(String separator) {
    useInline(OWN.getPrivateKeyPEM());
    settings.replaceAll((name, value) -> value.replaceAll("\\R", separator));
    assertLoads();
  }

  @Test
  void inlinePemNeedsItsTypeAndTheMatchingKey() {
    useInline(issue().getPrivateKeyPEM());
    assertWrong("keystore.key", "is not the key of");
    set("keystore.type", "");
    assertWrong("keystore.type", "must be PEM");
  }

  @Test
  void readsPemFiles() throws Exception {
    Path file = directory.resolve("own.pem");
    Files.writeString(file, OWN.getPrivateKeyPEM() + OWN.getCertificatePEM());
    set("keystore.type", "PEM");
    set("keystore.location", file);
    set("truststore.location", file);
    assertWrong("truststore.location", "x.ssl.truststore.type");
    set("truststore.type", "PEM");
    assertLoads();
  }

  @ParameterizedTest
  @CsvSource({"PBEWithHmacSHA256AndAES_256,PBES2", "PBEWithSHA1AndDESede,PBEWithSHA1AndDESede"})
  void decryptsAPkcs8Key(String algorithm, String scheme) throws Exception {
    Cipher cipher = Cipher.getInstance(algorithm);
    PBEKeySpec password = new PBEKeySpec("sesame".toCharArray());
    cipher.init(
        Cipher.ENCRYPT_MODE, SecretKeyFactory.getInstance(algorithm).generateSecret(password));
    AlgorithmParameters parameters = AlgorithmParameters.getInstance(scheme);
    parameters.init(cipher.getParameters().getEncoded());
    byte[] encrypted = cipher.doFinal(OWN.getKeyPair().getPrivate().getEncoded());
    byte[] encoded = new EncryptedPrivateKeyInfo(parameters, encrypted).getEncoded();
    useInline(
        "-----BEGIN ENCRYPTED PRIVATE KEY----- "
            + Base64.getEncoder().encodeToString(encoded)
            + " -----END ENCRYPTED PRIVATE KEY-----");

    assertWrong("key.password", "does not decrypt");
    set("key.password", "not-sesame");
    assertWrong("key.password", "does not decrypt");
    set("key.password", "sesame");
    assertLoads();
  }

  @Test
  void reloadsARenewedStoreOnceItIsComplete() throws Exception {
    Path file = useStore("JKS", "sesame", OWN);
    TlsLoader loader = loader();
    ReloadingValue<OwnCertificate> own = loader.reloading(loader::own);

    Files.write(file, new byte[0]);
    assertThat(own.get().chain()).containsExactly(OWN.getCertificate());

    X509Bundle renewed = issue();
    useStore("JKS", "sesame", renewed);
    assertThat(own.get().chain()).containsExactly(renewed.getCertificate());
  }

  @Property(tries = 300, seed = "5")
  void aDamagedInlineKeyIsNeverShown(@ForAll long seed) {
    Random random = new Random(seed);
    String[] parts = {
      "-----BEGIN ", "-----END ", "-----", "-", "PRIVATE KEY", "ENCRYPTED ", "sesame".repeat(10)
    };
    StringBuilder text = new StringBuilder(parts[0]);
    random.ints(8, 0, parts.length).forEach(index -> text.append(parts[index]));
    useInline(text.toString());
    set("key.password", "sesame");
    assertWrong("keystore.key", "[hidden]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PKCS12", "JKS"})
  void aPasswordMayBeEmpty(String type) throws Exception {
    Path file = useStore(type, "", OWN);
    KeyStore store = KeyStore.getInstance(file.toFile(), "sesame".toCharArray());
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, new char[0]);
    }
    set("keystore.password", "");
    set("truststore.password", "");

    assertLoads();
    settings.remove("x.ssl.keystore.password");
    assertWrong("keystore.password", "set both");
  }
}
