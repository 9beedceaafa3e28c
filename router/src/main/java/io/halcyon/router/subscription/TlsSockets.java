package io.halcyon.router.subscription;

import io.halcyon.core.file.StrictFiles;
import io.halcyon.rpc.tls.PemFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import org.jspecify.annotations.Nullable;
import org.postgresql.ssl.BaseX509KeyManager;
import org.postgresql.ssl.LazyKeyManager;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.PKCS12KeyManager;
import org.postgresql.ssl.WrappedFactory;
import org.postgresql.util.PSQLException;

/// TLS with libpq's files. The driver's own factory ignores the authority in the modes below
/// `verify-ca`, reads fewer kinds of keys, and cannot combine a key with the system's authorities.
/// The driver creates this by name once a server has agreed to TLS, and checks the host name
/// itself.
public final class TlsSockets extends WrappedFactory {
  private static final int DER_SEQUENCE = 0x30;
  private static final String ALIAS = "user";

  /// A certificate or key cannot be used. The driver hides the message behind one of its own.
  static final class UnusableFile extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnusableFile(Exception cause) {
      super("TLS: " + cause.getMessage(), cause);
    }
  }

  /// @param properties those of {@link DriverSettings#properties}
  public TlsSockets(Properties properties) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys(properties), authorities(properties), null);
      factory = context.getSocketFactory();
    } catch (IOException | GeneralSecurityException | PSQLException e) {
      throw new UnusableFile(e);
    }
  }

  private static TrustManager[] authorities(Properties properties)
      throws IOException, GeneralSecurityException {
    String named = properties.getProperty("sslrootcert");
    @Nullable KeyStore trusted = null;
    if (!named.equals("system")) {
      Path file =
          named.isEmpty()
              ? Path.of(System.getProperty("user.home"), ".postgresql", "root.crt")
              : Path.of(named);
      if (!StrictFiles.exists(file)) {
        if (properties.getProperty("sslmode").startsWith("verify")) {
          throw new IOException("root certificate file \"%s\" does not exist".formatted(file));
        }
        return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
      }
      trusted = emptyStore();
      for (X509Certificate authority : PemFiles.certificates(file)) {
        trusted.setCertificateEntry("authority " + trusted.size(), authority);
      }
    }
    TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(trusted);
    return managers.getTrustManagers();
  }

  /// As in libpq, a client whose certificate does not exist goes on without one. A router never
  /// offers one from its home directory.
  private static KeyManager[] keys(Properties properties)
      throws IOException, GeneralSecurityException, PSQLException {
    String certificate = properties.getProperty("sslcert");
    Path key = Path.of(properties.getProperty("sslkey"));
    char[] password = properties.getProperty("sslpassword").toCharArray();
    CallbackHandler prompt = callbacks -> ((PasswordCallback) callbacks[0]).setPassword(password);
    if (key.toString().matches("(?i).*\\.(p12|pfx)")) {
      // Not libpq's, but released versions accept it. The file has the certificate too.
      PKCS12KeyManager manager = new PKCS12KeyManager(key.toString(), prompt);
      var _ = manager.getPrivateKey(ALIAS);
      manager.throwKeyManagerException();
      return new KeyManager[] {manager};
    }
    if (certificate.isEmpty() || !StrictFiles.exists(Path.of(certificate))) {
      return new KeyManager[0];
    }
    if (!Files.isReadable(key) || !StrictFiles.isRegularFile(key)) {
      throw new IOException(
          "cannot read the key \"%s\" of the certificate \"%s\"".formatted(key, certificate));
    }
    if (isDer(key)) {
      return new KeyManager[] {derKey(certificate, key, prompt)};
    }
    BaseX509KeyManager.validateKeyFilePermissions(key);
    KeyStore store = emptyStore();
    store.setKeyEntry(
        ALIAS,
        PemFiles.privateKey(key),
        password,
        PemFiles.certificates(Path.of(certificate)).toArray(X509Certificate[]::new));
    KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
    managers.init(store, password);
    return managers.getKeyManagers();
  }

  private static boolean isDer(Path key) throws IOException {
    try (InputStream in = Files.newInputStream(key)) {
      return in.read() == DER_SEQUENCE;
    }
  }

  private static KeyManager derKey(String certificate, Path key, CallbackHandler prompt)
      throws PSQLException {
    LazyKeyManager manager = new LazyKeyManager(certificate, key.toString(), prompt, false);
    // It would keep a failure to itself during the handshake.
    var _ = manager.getPrivateKey(ALIAS);
    manager.throwKeyManagerException();
    return manager;
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
