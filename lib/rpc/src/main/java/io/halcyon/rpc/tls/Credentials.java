package io.halcyon.rpc.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The certificates and key from one load of the PEM files. Immutable.
///
/// @param chain the process's own certificate first; empty if it has none
record Credentials(
    X509ExtendedTrustManager trust, List<X509Certificate> chain, @Nullable PrivateKey key) {
  private static final byte[] PROBE = {1};

  /// @throws IOException if the key does not match the certificate, which can happen while the
  ///   files are replaced
  static Credentials of(
      List<X509Certificate> trusted, List<X509Certificate> chain, @Nullable PrivateKey key)
      throws IOException {
    try {
      if (key != null && !belongsTo(key, chain.get(0).getPublicKey())) {
        throw new IOException("the private key is not that of the certificate");
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (int i = 0; i < trusted.size(); i++) {
        store.setCertificateEntry("ca" + i, trusted.get(i));
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      X509ExtendedTrustManager trust =
          Arrays.stream(factory.getTrustManagers())
              .filter(X509ExtendedTrustManager.class::isInstance)
              .map(X509ExtendedTrustManager.class::cast)
              .findFirst()
              .orElseThrow(() -> new IllegalStateException("this JDK checks no certificates"));
      return new Credentials(trust, List.copyOf(chain), key);
    } catch (GeneralSecurityException e) {
      throw new IOException("certificates or key cannot be used", e);
    }
  }

  /// Returns the first expiry in the chain and its CA. Other trusted CAs do not count, such as the
  /// old one during a rotation.
  Optional<Instant> expiry() {
    if (chain.isEmpty()) {
      return Optional.empty();
    }
    Optional<Instant> authority =
        Arrays.stream(trust.getAcceptedIssuers())
            .filter(issuer -> hasSigned(issuer, chain.get(chain.size() - 1)))
            .map(Credentials::notAfter)
            .max(Comparator.naturalOrder());
    return Stream.concat(chain.stream().map(Credentials::notAfter), authority.stream())
        .min(Comparator.naturalOrder());
  }

  private static Instant notAfter(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  private static boolean belongsTo(PrivateKey key, PublicKey other)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> key.getAlgorithm();
        };
    if (!key.getAlgorithm().equals(other.getAlgorithm())) {
      return false;
    }
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(PROBE);
    byte[] signed = signature.sign();
    signature.initVerify(other);
    signature.update(PROBE);
    return signature.verify(signed);
  }
}
