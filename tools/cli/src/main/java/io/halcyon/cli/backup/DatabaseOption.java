package io.halcyon.cli.backup;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The option that limits a backup to a database: a picocli mixin.
final class DatabaseOption {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = "Only the rows of this database; no key-value pairs.")
  private @Nullable String database;

  /// Returns the database; empty for all.
  String database(PrefixOption prefix) {
    if (database != null && (database.isEmpty() || !prefix.range().isAll())) {
      throw new ParameterException(spec.commandLine(), "--database needs a name, and excludes --prefix");
    }
    return Objects.requireNonNullElse(database, "");
  }
}
