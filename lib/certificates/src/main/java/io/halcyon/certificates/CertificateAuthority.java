package io.halcyon.certificates;

import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// A cluster's own certificate authority. It is a directory with the public `ca.crt` and the secret
/// `ca.key`, which is needed only to issue certificates and should not be on any server.
///
/// Keys use the curve P-256, and certificates are signed with ECDSA and SHA-256. Immutable.
public final class CertificateAuthority {
  private static final String NAME = "ca";
  private static final String CURVE = "secp256r1";
  private static final String SIGNATURE = "SHA256withECDSA";

  /// Certificates are backdated by an hour to allow for clock skew.
  private static final Duration EARLIER = Duration.ofHours(1);

  private final Path directory;
  private final Credential own;

  private CertificateAuthority(Path directory, Credential own) {
    this.directory = directory;
    this.own = own;
  }

  /// Creates a new authority in a directory.
  ///
  /// @throws IOException if the directory already has one, or the files cannot be written
  public static CertificateAuthority create(Path directory, Duration validity) throws IOException {
    if (exists(directory)) {
      throw new IOException("there is a certificate authority already in " + directory);
    }
    Files.createDirectories(directory);
    KeyPair keys = newKeys();
    X500Principal name = new X500Principal("CN=Halcyon CA");
    try {
      var builder = builder(name, name, keys.getPublic(), validity);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      Credential own = new Credential(keys.getPrivate(), sign(builder, keys.getPrivate()));
      own.write(directory, NAME);
      return new CertificateAuthority(directory, own);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot make a certificate", e);
    }
  }

  /// Returns whether a directory contains an authority.
  public static boolean exists(Path directory) throws IOException {
    return StrictFiles.exists(directory.resolve(NAME + ".key"));
  }

  /// Opens the authority of a directory.
  ///
  /// @throws IOException if there is none, or its files cannot be read
  public static CertificateAuthority open(Path directory) throws IOException {
    Path key = directory.resolve(NAME + ".key");
    if (!Files.isReadable(key)) {
      throw new IOException("no certificate authority in " + directory + ": no " + key);
    }
    try (PEMParser parser = new PEMParser(new StringReader(Files.readString(key)));
        InputStream certificate = Files.newInputStream(directory.resolve(NAME + ".crt"))) {
      if (!(parser.readObject() instanceof PrivateKeyInfo encoded)) {
        throw new IOException(key + " holds no private key in PKCS #8");
      }
      return new CertificateAuthority(
          directory,
          new Credential(
              new JcaPEMKeyConverter().getPrivateKey(encoded),
              (X509Certificate)
                  CertificateFactory.getInstance("X.509").generateCertificate(certificate)));
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate in " + directory + " cannot be read", e);
    }
  }

  /// Returns the file with the authority's certificate.
  public Path certificateFile() {
    return directory.resolve(NAME + ".crt");
  }

  /// Issues a certificate into the authority's directory.
  ///
  /// @param hosts the names and addresses at which clients reach the subject; empty for a user
  /// @return the certificate file; the key is in a file beside it that ends in `.key`
  /// @throws IOException if the files cannot be written
  public Path issue(Subject subject, List<String> hosts, Duration validity) throws IOException {
    return issue(subject, hosts, validity, directory);
  }

  /// Issues a certificate into another directory, which is created if necessary.
  public Path issue(Subject subject, List<String> hosts, Duration validity, Path into)
      throws IOException {
    KeyPair keys = newKeys();
    Files.createDirectories(into);
    try {
      new Credential(keys.getPrivate(), certify(subject, hosts, validity, keys.getPublic()))
          .write(into, subject.fileName());
      return into.resolve(subject.fileName() + ".crt");
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot make a certificate", e);
    }
  }

  private X509Certificate certify(
      Subject subject, List<String> hosts, Duration validity, PublicKey key)
      throws GeneralSecurityException, OperatorCreationException, IOException {
    var name = new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, subject.commonName());
    var builder =
        builder(
            own.certificate().getSubjectX500Principal(),
            new X500Principal(name.build().getEncoded()),
            key,
            validity);
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    KeyPurposeId[] purposes =
        subject.server()
            ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
            : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(own.certificate()));
    if (!hosts.isEmpty()) {
      GeneralName[] names =
          hosts.stream().map(CertificateAuthority::alternativeName).toArray(GeneralName[]::new);
      builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    }
    return sign(builder, own.key());
  }

  private static GeneralName alternativeName(String host) {
    String bare = host.replaceFirst("^\\[(.*)]$", "$1");
    return IPAddress.isValid(bare)
        ? new GeneralName(GeneralName.iPAddress, bare)
        : new GeneralName(GeneralName.dNSName, host);
  }

  private static JcaX509v3CertificateBuilder builder(
      X500Principal issuer, X500Principal subject, PublicKey key, Duration validity) {
    Instant now = Instant.ofEpochMilli(SystemClock.INSTANCE.millis());
    byte[] serial = Randomness.secret(2 * Long.BYTES);
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(1, serial),
        Date.from(now.minus(EARLIER)),
        Date.from(now.plus(validity)),
        subject,
        key);
  }

  private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException, OperatorCreationException {
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key)));
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(CURVE));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK makes no keys of " + CURVE, e);
    }
  }
}
