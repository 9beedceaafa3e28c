package io.halcyon.cli.connection;

import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The TLS and login options for connecting to a router.
public final class TlsOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      defaultValue = "${env:HALCYON_TLS_CA:-}",
      description =
          "Connect with TLS and trust this CA certificate, a PEM file (env HALCYON_TLS_CA).")
  private String ca = "";

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      defaultValue = "${env:HALCYON_TLS_CERT:-}",
      description = "Your certificate, a PEM file (env HALCYON_TLS_CERT).")
  private String cert = "";

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      defaultValue = "${env:HALCYON_TLS_KEY:-}",
      description = "Its private key, a PEM file (env HALCYON_TLS_KEY).")
  private String key = "";

  @Option(
      names = {"-U", "--user"},
      paramLabel = "NAME",
      defaultValue = "${env:HALCYON_USER:-}",
      description = {
        "User name (env HALCYON_USER). With TLS and no client certificate, the password "
            + "is read from HALCYON_PASSWORD or prompted for."
      })
  private String user = "";

  String user() {
    return user;
  }

  /// Returns the option values that correspond to the given PEM files.
  static Map<String, String> values(PemFiles files) {
    Map<String, String> values = new HashMap<>();
    values.put("--tls-ca", files.authorities().toString());
    if (files.certificate() != null && files.key() != null) {
      values.put("--tls-cert", files.certificate().toString());
      values.put("--tls-key", files.key().toString());
    }
    return values;
  }

  /// Returns the TLS configuration; null if TLS is not requested.
  ///
  /// @throws ParameterException if the files cannot be used
  public @Nullable Tls open() {
    if (ca.isEmpty()) {
      if (!cert.isEmpty() || !key.isEmpty()) {
        throw wrong("--tls-cert and --tls-key need --tls-ca");
      }
      return null;
    }
    try {
      PemFiles files =
          new PemFiles(
              Path.of(ca),
              cert.isEmpty() ? null : Path.of(cert),
              key.isEmpty() ? null : Path.of(key));
      return cert.isEmpty() && !user.isEmpty()
          ? Tls.client(files, new Login(user, password()))
          : Tls.client(files);
    } catch (IOException | IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  /// Reads the password from the environment or the console. There is no option for it, because
  /// other users can read command lines.
  private String password() {
    String given = System.getenv("HALCYON_PASSWORD");
    if (given != null) {
      return given;
    }
    char[] typed =
        Optional.ofNullable(System.console())
            .filter(Console::isTerminal)
            .map(console -> console.readPassword("Password for user %s: ", user))
            .orElse(null);
    if (typed == null) {
      throw wrong("--user needs a password: set HALCYON_PASSWORD, or give --tls-cert");
    }
    return new String(typed);
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
