package io.halcyon.certificates;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The certificates of a cluster that runs entirely on this machine: a CA, one certificate for all
/// nodes, one for all routers, and one for the initial user.
///
/// @param directory the directory that contains the files
public record LocalCertificates(Path directory) {
  /// The initial user of every cluster.
  public static final String FIRST_USER = "halcyon";

  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final List<String> HOSTS = List.of("localhost", "127.0.0.1", "::1");

  /// Creates the certificates, unless the directory already has a CA.
  ///
  /// @throws IOException if the directory cannot be used
  public static LocalCertificates in(Path directory) throws IOException {
    if (!CertificateAuthority.exists(directory)) {
      CertificateAuthority authority = CertificateAuthority.create(directory, VALIDITY);
      authority.issue(Subject.NODE, HOSTS, VALIDITY);
      authority.issue(Subject.ROUTER, HOSTS, VALIDITY);
      authority.issue(Subject.user(FIRST_USER), List.of(), VALIDITY);
    }
    return new LocalCertificates(directory);
  }

  public Path authority() {
    return directory.resolve("ca.crt");
  }

  /// Returns the file of a certificate.
  public Path certificate(Subject subject) {
    return directory.resolve(subject.fileName() + ".crt");
  }

  /// Returns the file of a certificate's private key.
  public Path key(Subject subject) {
    return directory.resolve(subject.fileName() + ".key");
  }
}
