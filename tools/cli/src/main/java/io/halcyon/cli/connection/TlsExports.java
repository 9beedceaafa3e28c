package io.halcyon.cli.connection;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import java.nio.file.Path;
import java.util.List;

/// What to type in a terminal so that the commands in it, and psql, speak TLS with a cluster of
/// this machine.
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
