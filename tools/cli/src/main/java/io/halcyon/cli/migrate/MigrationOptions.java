package io.halcyon.cli.migrate;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A picocli mixin with the two sides of a migration and the output format.
final class MigrationOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--source",
      paramLabel = "URI",
      defaultValue = "${env:HALCYON_MIGRATE_SOURCE:-}",
      description =
          "PostgreSQL, as postgresql://USER@HOST:PORT/DATABASE, with libpq's parameters and variables"
              + " for the server and TLS (env HALCYON_MIGRATE_SOURCE).")
  private String source = "";

  @Option(
      names = "--target",
      paramLabel = "URI",
      defaultValue = "${env:HALCYON_MIGRATE_TARGET:-}",
      description =
          "Halcyon's PostgreSQL port, in the same form; separate several routers by commas. The"
              + " database's name defaults to the source's (env HALCYON_MIGRATE_TARGET).")
  private String target = "";

  @Option(
      names = "--source-password-file",
      paramLabel = "FILE",
      defaultValue = "${env:HALCYON_MIGRATE_SOURCE_PASSWORD_FILE:-}",
      description =
          "A file with the source's password; otherwise PGPASSWORD or ~/.pgpass is read (env"
              + " HALCYON_MIGRATE_SOURCE_PASSWORD_FILE).")
  private String sourcePasswordFile = "";

  @Option(
      names = "--target-password-file",
      paramLabel = "FILE",
      defaultValue = "${env:HALCYON_MIGRATE_TARGET_PASSWORD_FILE:-}",
      description = "The same for the target (env HALCYON_MIGRATE_TARGET_PASSWORD_FILE).")
  private String targetPasswordFile = "";

  @Option(
      names = "--source-from-target",
      paramLabel = "URI",
      defaultValue = "${env:HALCYON_MIGRATE_SOURCE_FROM_TARGET:-}",
      description =
          "The source's URI for the routers, if its address or TLS files differ there (env"
              + " HALCYON_MIGRATE_SOURCE_FROM_TARGET).")
  private String sourceFromTarget = "";

  @Option(
      names = "--target-from-source",
      paramLabel = "URI",
      defaultValue = "${env:HALCYON_MIGRATE_TARGET_FROM_SOURCE:-}",
      description =
          "The target's URI for the PostgreSQL server, likewise (env"
              + " HALCYON_MIGRATE_TARGET_FROM_SOURCE).")
  private String targetFromSource = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table or json (${DEFAULT-VALUE}).")
  private OutputFormat format = OutputFormat.TABLE;

  Printer printer(Terminal terminal) {
    return new Printer(terminal, format);
  }

  /// @throws ParameterException if an address or a password file cannot be used
  Addresses addresses() {
    Address from = parse(Side.SOURCE, "--source", source).withDefaults("postgres", "");
    if (from.database().isEmpty()) {
      throw wrong("--source: name the database, as in postgresql://postgres@HOST:5432/shop");
    }
    Address to = parse(Side.TARGET, "--target", target).withDefaults("halcyon", from.database());
    from = withPassword(from, sourcePasswordFile);
    to = withPassword(to, targetPasswordFile);
    return new Addresses(
        from,
        to,
        remote(from, "--source-from-target", sourceFromTarget),
        remote(to, "--target-from-source", targetFromSource));
  }

  private Address remote(Address local, String option, String uri) {
    if (uri.isEmpty()) {
      return local;
    }
    try {
      return local.seenAs(uri);
    } catch (IllegalArgumentException e) {
      throw wrong(option + ": " + e.getMessage());
    }
  }

  private Address parse(Side side, String option, String uri) {
    try {
      return Address.parse(side, uri, System.getenv());
    } catch (IllegalArgumentException e) {
      throw wrong(option + ": " + e.getMessage());
    }
  }

  private Address withPassword(Address address, String file) {
    if (file.isEmpty()) {
      return address.withStoredPassword();
    }
    String option = "--%s-password-file".formatted(address.side().key());
    try (var text = new TextInput(Files.newInputStream(Path.of(file)))) {
      return address.withPassword(Objects.requireNonNullElse(text.readLine(), ""));
    } catch (InvalidInputException _) {
      // Its message would show bytes of the password.
      throw wrong("%s: %s is not a line of text in UTF-8".formatted(option, file));
    } catch (IOException e) {
      throw wrong("%s: cannot read %s".formatted(option, file));
    }
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
