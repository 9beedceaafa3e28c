package io.halcyon.cli.certificate;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of every cert command.
final class CertificateOptions {
  @Option(
      names = "--ca-dir",
      paramLabel = "DIR",
      defaultValue = "certificates",
      description = "Directory of the CA's ca.crt and ca.key (${DEFAULT-VALUE}).")
  Path authority = Path.of("certificates");

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where to write the certificate and key. Default: the CA's directory.")
  @Nullable Path directory;

  @Option(
      names = "--validity",
      paramLabel = "TIME",
      defaultValue = "365d",
      description = "Validity period of the certificate (${DEFAULT-VALUE}).")
  Duration validity = Duration.ZERO;

  Path target() {
    return directory == null ? authority : directory;
  }
}
