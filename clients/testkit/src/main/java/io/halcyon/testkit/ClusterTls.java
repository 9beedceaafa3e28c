package io.halcyon.testkit;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;

/// The TLS settings of an {@link EmbeddedCluster}.
///
/// @param node the settings of all nodes
/// @param router the settings of the router
/// @param client the PEM files of the initial user
record ClusterTls(TlsConfig node, TlsConfig router, PemFiles client) {
  /// Creates a CA and certificates in the cluster's directory, or reuses the existing ones.
  static ClusterTls in(Path directory) throws IOException {
    LocalCertificates files = LocalCertificates.in(directory.resolve("certificates"));
    Subject user = Subject.user(LocalCertificates.FIRST_USER);
    return new ClusterTls(
        server(files, Subject.NODE),
        server(files, Subject.ROUTER),
        new PemFiles(files.authority(), files.certificate(user), files.key(user)));
  }

  private static TlsConfig server(LocalCertificates files, Subject subject) {
    return new TlsConfig(files.authority(), files.certificate(subject), files.key(subject), false);
  }
}
