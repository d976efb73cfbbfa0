package io.picsou.common.tls;

import static io.picsou.common.tls.StoreSettings.KEY_PASSWORD;

import io.picsou.common.tls.StoreSettings.Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;

/**
 * Reads a process's own certificate and the CA certificates that it trusts. Each comes either from
 * a store or from separate PEM files. Every call reads the files again, and reports errors as a
 * {@link ConfigException} that names the setting. Immutable.
 */
public final class TlsLoader {
  private static final char[] EMPTY_PASSWORD = {};

  private final StoreSettings stores;
  private final PemFile certificate;
  private final PemFile key;
  private final PemFile authorities;

  /** Creates a loader. A file is null if its setting is empty. */
  public TlsLoader(StoreSettings stores, PemFile certificate, PemFile key, PemFile authorities) {
    this.stores = stores;
    this.certificate = certificate;
    this.key = key;
    this.authorities = authorities;
    refuseBoth(stores.keyStore(), certificate);
    refuseBoth(stores.keyStore(), key);
    refuseBoth(stores.trustStore(), authorities);
  }

  private static void refuseBoth(TlsSource store, PemFile file) {
    if (store != null && file != null) {
      throw store.invalid(file.setting() + " is set too; remove one of them");
    }
  }

  /** Returns a value that is read again whenever one of the files has changed. */
  public <T> ReloadingValue<T> reloading(Supplier<T> reader) {
    return new ReloadingValue<>(
        Arrays.asList(
            certificate, key, authorities, file(stores.keyStore()), file(stores.trustStore())),
        reader);
  }

  private static PemFile file(TlsSource store) {
    return store == null || store.path() == null
        ? null
        : new PemFile(store.setting(), store.path());
  }

  /** Returns the own certificate and its key, or null if none is configured. */
  public OwnCertificate own() {
    TlsSource source = stores.keyStore();
    if (source == null) {
      return certificate == null ? null : OwnCertificate.read(certificate, key);
    }
    try {
      return stores.isPem(Store.KEYS) ? pemEntry(source) : keyEntry(source);
    } catch (UnrecoverableKeyException e) {
      throw stores.invalid(
          KEY_PASSWORD, "does not decrypt the private key; set it to the password of that key");
    } catch (GeneralSecurityException e) {
      throw source.invalid("cannot be used: " + e);
    }
  }

  private OwnCertificate pemEntry(TlsSource source) throws UnrecoverableKeyException {
    X509Certificate[] chain = source.certificates();
    TlsSource keySource = stores.source(Store.KEYS, Store.KEYS.inline);
    PrivateKey privateKey = keySource.privateKey(stores.password(KEY_PASSWORD));
    keySource.requireKeyPair(privateKey, chain[0], source.setting());
    return new OwnCertificate(chain, privateKey);
  }

  private OwnCertificate keyEntry(TlsSource source) throws GeneralSecurityException {
    char[] storePassword =
        stores.has(Store.KEYS.password) ? stores.password(Store.KEYS.password) : EMPTY_PASSWORD;
    KeyStore store = open(Store.KEYS, source, storePassword);
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificateChain(alias) != null) {
        aliases.add(alias);
      }
    }
    if (aliases.size() != 1) {
      throw source.invalid(
          aliases.isEmpty()
              ? "has no private key entry with a certificate; check that it is not a trust store"
              : "has several private key entries; copy one to its own store with keytool"
                  + " -importkeystore -srcalias");
    }
    char[] password = stores.has(KEY_PASSWORD) ? stores.password(KEY_PASSWORD) : storePassword;
    Certificate[] chain = store.getCertificateChain(aliases.get(0));
    return new OwnCertificate(
        Arrays.copyOf(chain, chain.length, X509Certificate[].class),
        (PrivateKey) store.getKey(aliases.get(0), password));
  }

  /** Returns the certificates to trust. The list is empty only if none are configured. */
  public List<X509Certificate> trusted() {
    TlsSource source = stores.trustStore();
    if (source == null) {
      return authorities == null ? List.of() : List.of(authorities.certificates());
    }
    if (stores.isPem(Store.TRUST)) {
      return List.of(source.certificates());
    }
    List<X509Certificate> trusted = new ArrayList<>();
    try {
      KeyStore store = openTrustStore(source);
      // Like Java's trust manager, this also trusts the first certificate of a key entry.
      for (String alias : Collections.list(store.aliases())) {
        if (store.getCertificate(alias) instanceof X509Certificate each) {
          trusted.add(each);
        }
      }
    } catch (GeneralSecurityException e) {
      throw source.invalid("cannot be used: " + e);
    }
    if (trusted.isEmpty()) {
      throw source.invalid(
          "has no trusted certificate that can be read; "
              + (stores.has(Store.TRUST.password)
                  ? "add one with keytool -importcert"
                  : "set " + stores.prefix() + Store.TRUST.password));
    }
    return List.copyOf(trusted);
  }

  /** An empty value may be the password, or may be a form's way to give none. */
  private KeyStore openTrustStore(TlsSource source) throws GeneralSecurityException {
    if (stores.has(Store.TRUST.password)) {
      return open(Store.TRUST, source, stores.password(Store.TRUST.password));
    }
    try {
      return open(Store.TRUST, source, EMPTY_PASSWORD);
    } catch (ConfigException e) {
      return open(Store.TRUST, source, null);
    }
  }

  private KeyStore open(Store names, TlsSource source, char[] password)
      throws GeneralSecurityException {
    try {
      KeyStore store = KeyStore.getInstance(stores.type(names));
      store.load(new ByteArrayInputStream(source.read()), password);
      return store;
    } catch (KeyStoreException e) {
      throw stores.invalid(names.type, "Java has no such type of store; use JKS, PKCS12 or PEM");
    } catch (IOException e) {
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw stores.invalid(
            names.password, "is not the password of " + source.path() + ", or the file is damaged");
      }
      throw source.invalid(
          "cannot be read as %s (%s); check the file and %s"
              .formatted(stores.type(names), e, stores.prefix() + names.type));
    }
  }
}
