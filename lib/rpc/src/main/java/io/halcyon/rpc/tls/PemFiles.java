package io.halcyon.rpc.tls;

import io.halcyon.core.config.Secret;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The paths of the PEM files of a client or server.
///
/// @param authorities the trusted CA certificates
/// @param certificate its own certificate, followed by any intermediate certificates; null for a
///   client without a certificate
/// @param key the certificate's unencrypted private key; null exactly if `certificate` is null
public record PemFiles(Path authorities, @Nullable Path certificate, @Nullable Path key) {
  private static final int BYTES_MAX = 1 << 20;
  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA");
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA )?PRIVATE KEY-----([^-]+)-----END (RSA )?PRIVATE KEY-----");

  /// `version 0 | rsaEncryption, NULL`, in DER.
  private static final byte[] RSA_HEADER =
      HexFormat.of().parseHex("020100300d06092a864886f70d0101010500");

  public PemFiles {
    if (Stream.of(authorities, certificate, key)
        .anyMatch(file -> String.valueOf(file).contains(Secret.PEM))) {
      throw new IllegalArgumentException(
          "name the files of certificates and keys, not their contents");
    }
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          "a certificate and its key must be given together: " + certificate + ", " + key);
    }
  }

  /// Returns the files of a client that trusts the given CAs and has no certificate of its own.
  public static PemFiles trusting(Path authorities) {
    return new PemFiles(authorities, null, null);
  }

  /// Returns all files.
  List<Path> all() {
    List<Path> files = new ArrayList<>(List.of(authorities));
    if (certificate != null && key != null) {
      files.add(certificate);
      files.add(key);
    }
    return files;
  }

  /// Reads the files. Error messages name the file and the problem, but never include its contents.
  ///
  /// @throws IOException if a file cannot be read, or the key does not match the certificate
  Credentials read() throws IOException {
    List<X509Certificate> trusted = certificates(authorities);
    if (certificate == null || key == null) {
      return Credentials.of(trusted, List.of(), null);
    }
    return Credentials.of(trusted, certificates(certificate), privateKey(key));
  }

  /// Reads the certificates of a file, which must have one.
  public static List<X509Certificate> certificates(Path file) throws IOException {
    try {
      List<X509Certificate> found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(bytes(file)))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (found.isEmpty()) {
        throw new IOException(file + " holds no certificate");
      }
      return found;
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " holds no certificates in PEM", e);
    }
  }

  /// Reads an unencrypted key in PKCS #8, or an RSA key in PKCS #1.
  public static PrivateKey privateKey(Path file) throws IOException {
    Matcher pem = KEY.matcher(new String(bytes(file), StandardCharsets.ISO_8859_1));
    if (!pem.find()) {
      throw new IOException(
          file
              + " holds no unencrypted private key (BEGIN PRIVATE KEY, or BEGIN RSA PRIVATE KEY);"
              + " openssl pkcs8 -topk8 -nocrypt converts others");
    }
    PKCS8EncodedKeySpec encoded;
    try {
      byte[] der = Base64.getMimeDecoder().decode(pem.group(2));
      encoded = new PKCS8EncodedKeySpec(pem.group(1) == null ? der : ofRsa(der));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged: not base 64", e);
    }
    GeneralSecurityException refused = null;
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
      } catch (GeneralSecurityException e) {
        refused = e;
      }
    }
    throw new IOException(file + " holds no key of " + String.join(", ", KEY_ALGORITHMS), refused);
  }

  /// Converts a PKCS #1 key, as written by cert-manager and other tools, to PKCS #8.
  private static byte[] ofRsa(byte[] key) {
    int length = RSA_HEADER.length + 4 + key.length;
    return ByteBuffer.allocate(4 + length)
        .putShort((short) 0x3082)
        .putShort((short) length)
        .put(RSA_HEADER)
        .putShort((short) 0x0482)
        .putShort((short) key.length)
        .put(key)
        .array();
  }

  private static byte[] bytes(Path file) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException("cannot read " + file);
    }
    if (Files.size(file) > BYTES_MAX) {
      throw new IOException(file + " is too large for certificates or a key");
    }
    return Files.readAllBytes(file);
  }
}
