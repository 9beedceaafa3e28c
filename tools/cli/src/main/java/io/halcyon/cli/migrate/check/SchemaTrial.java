package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.ShellWord;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.DatabaseLocale;
import io.halcyon.cli.migrate.schema.Roles;
import io.halcyon.cli.migrate.schema.SchemaObject;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.core.runtime.Lists;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates the schema in a temporary cluster in this process, to learn what Halcyon refuses. No
/// list of features can go stale this way, and the real target is not touched.
final class SchemaTrial {
  private static final Map<String, String> REMEDIES =
      Map.of(
          "RULE", "Replace the rule with a trigger",
          "FUNCTION", "Rewrite the function in SQL or PL/pgSQL",
          "EXTENSION", "Stop using the extension",
          "INDEX", "Use another kind of index",
          "FOREIGN TABLE", "Copy its rows into an ordinary table");

  private final Database trial;
  private final List<Table> tables;
  private final List<Finding> findings;
  private final List<SchemaObject> refused = new ArrayList<>();

  private SchemaTrial(Database trial, List<Table> tables, List<Finding> findings) {
    this.trial = trial;
    this.tables = tables;
    this.findings = findings;
  }

  /// Adds a finding for each object that Halcyon refuses, and returns those objects.
  ///
  /// @param roles the roles that the plan expects to exist
  static List<SchemaObject> run(
      SchemaPlan plan,
      String database,
      DatabaseLocale locale,
      Set<String> roles,
      List<Table> tables,
      List<Finding> findings) {
    try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).start()) {
      Address address =
          Address.parse(Side.TARGET, "postgresql://" + cluster.routerPostgresAddress())
              .withDefaults("halcyon", database);
      try (Database first = Database.openDefault(address)) {
        Set<String> present = Roles.names(first);
        roles.stream()
            .filter(role -> !present.contains(role))
            .forEach(role -> first.execute("create role " + Sql.name(role)));
        createDatabase(first, database, locale, findings);
      }
      try (Database trial = Database.open(address)) {
        SchemaTrial run = new SchemaTrial(trial, tables, findings);
        trial.execute(SchemaPlan.SESSION + "; set row_security = on");
        trial.withoutEffect(() -> plan.all().forEach(run::create));
        return run.refused;
      }
    } catch (IOException e) {
      throw new MigrationException(
          "cannot start a cluster to try the schema: " + e.getMessage(), e);
    }
  }

  private static void createDatabase(
      Database first, String name, DatabaseLocale locale, List<Finding> findings) {
    if (name.equals("halcyon") || name.equals("postgres")) {
      return;
    }
    try {
      first.execute(locale.createDatabase(name));
    } catch (MigrationException e) {
      findings.add(
          Finding.error(
              "collation " + locale.name(), e.reason(), "Use a database with another locale."));
      first.execute("create database " + Sql.name(name));
    }
  }

  private void create(SchemaObject object) {
    if (object.kind().endsWith(" DATA")) {
      return;
    }
    MigrationException failure = attempt(object.statements());
    if (failure == null) {
      return;
    }
    boolean dependent =
        failure.is("42P01", "42704", "42883", "3F000")
            && Lists.any(refused, other -> !other.isOptional());
    refused.add(object);
    String kind = object.kind().toLowerCase(Locale.ROOT);
    String problem = "%s: %s".formatted(kind, failure.reason());
    String exclude = "leave it out with --exclude %s.".formatted(ShellWord.of(object.label()));
    if (dependent) {
      if (!object.isAnnotation()) {
        findings.add(
            Finding.error(object.label(), problem, "First resolve what it needs, or " + exclude));
      }
    } else if (object.isOptional()) {
      findings.add(Finding.warning(object.label(), problem, "It is left out of the copy."));
    } else {
      String remedy =
          failure.reason().contains("INHERITS")
              ? "Use one table or declarative partitioning"
              : REMEDIES.getOrDefault(object.kind(), "Change or drop it in the source");
      findings.add(Finding.error(object.label(), problem, remedy + ", or " + exclude));
    }
    if (object.kind().equals("TABLE")) {
      tables.stream().filter(t -> t.label().equals(object.label())).forEach(this::tryColumns);
    }
  }

  /// A statement reports only its first error, so each type is tried by itself.
  private void tryColumns(Table table) {
    for (Table.Column column : table.columns()) {
      MigrationException failure =
          attempt(
              List.of(
                  "create table public.halcyon_trial (c %s)".formatted(column.type()),
                  "drop table public.halcyon_trial"));
      if (failure != null) {
        findings.add(
            Finding.error(
                table.label() + "." + column.name(),
                "column of type %s: %s".formatted(column.type(), failure.reason()),
                "Change the column to a supported type, such as text or jsonb."));
      }
    }
  }

  private @Nullable MigrationException attempt(List<String> statements) {
    trial.execute("savepoint attempt");
    try {
      statements.forEach(trial::execute);
      trial.execute("release savepoint attempt");
      return null;
    } catch (MigrationException e) {
      trial.execute("rollback to savepoint attempt");
      trial.execute("release savepoint attempt");
      return e;
    }
  }
}
