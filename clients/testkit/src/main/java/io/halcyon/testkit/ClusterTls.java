package io.halcyon.testkit;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;

/// The certificates of an {@link EmbeddedCluster} that is protected.
///
/// @param node settings of all nodes
/// @param router settings of the router
/// @param client files of the first user
record ClusterTls(TlsConfig node, TlsConfig router, PemFiles client) {
  /// Makes an authority and certificates in the cluster's directory, or finds those that are there.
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
