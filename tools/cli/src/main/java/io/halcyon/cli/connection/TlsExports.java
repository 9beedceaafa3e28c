package io.halcyon.cli.connection;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import java.nio.file.Path;
import java.util.List;

/// Builds the shell `export` lines that make Halcyon's commands and psql use TLS with a local
/// cluster.
public final class TlsExports {
  private TlsExports() {}

  public static List<String> of(Path certificates) {
    LocalCertificates files = new LocalCertificates(certificates.toAbsolutePath());
    Subject user = Subject.user(LocalCertificates.FIRST_USER);
    return List.of(
        "  export HALCYON_TLS_CA=" + files.authority(),
        "  export HALCYON_TLS_CERT=" + files.certificate(user),
        "  export HALCYON_TLS_KEY=" + files.key(user),
        "  export PGSSLMODE=verify-full PGSSLROOTCERT=$HALCYON_TLS_CA"
            + " PGSSLCERT=$HALCYON_TLS_CERT PGSSLKEY=$HALCYON_TLS_KEY");
  }
}
