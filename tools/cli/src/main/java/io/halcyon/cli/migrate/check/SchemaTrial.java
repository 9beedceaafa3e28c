package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.ShellWord;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.Catalog;
import io.halcyon.cli.migrate.schema.CopyComparison;
import io.halcyon.cli.migrate.schema.DatabaseLocale;
import io.halcyon.cli.migrate.schema.Roles;
import io.halcyon.cli.migrate.schema.SchemaObject;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.cli.migrate.schema.ViewRefresh;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates the schema in a temporary cluster in this process, to learn what Halcyon refuses, and
/// compares that copy with the source. No list of features can go stale this way, and the real
/// target is not touched.
final class SchemaTrial {
  private static final Map<String, String> REMEDIES =
      Map.of(
          "RULE", "Replace the rule with a trigger",
          "FUNCTION", "Rewrite the function in SQL or PL/pgSQL",
          "EXTENSION", "Stop using the extension",
          "ROLE MEMBERSHIP", "Grant it with SET TRUE and with the INHERIT attribute of the member",
          "INDEX", "Use another kind of index",
          "FOREIGN TABLE", "Copy its rows into an ordinary table");

  private static final String[] MISSING = {
    SqlState.UNDEFINED_TABLE,
    SqlState.UNDEFINED_OBJECT,
    SqlState.UNDEFINED_FUNCTION,
    SqlState.INVALID_SCHEMA_NAME
  };

  /// An object that Halcyon refuses for a reason of its own.
  ///
  /// @param dependents the labels of the objects that fail only because it has
  private record Refusal(SchemaObject object, String reason, Set<String> dependents) {}

  /// The settings that decide only how the server runs statements, and not what they do or may do.
  /// `pg_settings` lacks `role`, `session_authorization` and custom settings.
  private static final String DISPENSABLE_SETTINGS =
      "select name from pg_settings where name ~ 'vacuum|tablespace|toast|^gin_' or category !~"
          + " 'Statement Behavior|Platform Compatibility|Preloading|Authentication|Customized'";

  private final Database source;
  private final Set<String> excluded;
  private final List<String> dispensableSettings;
  private final List<Table> tables;
  private final Dependencies dependencies;
  private final List<Refusal> refusals = new ArrayList<>();
  private final List<Finding> details = new ArrayList<>();
  private final List<SchemaObject> failed = new ArrayList<>();

  /// The tables whose refusal a column's finding explains.
  private final Set<String> explained = new HashSet<>();

  private final Map<String, String> differences = new TreeMap<>();

  SchemaTrial(Database source, List<Table> tables, Set<String> excluded) {
    this.source = source;
    this.tables = tables;
    this.excluded = excluded;
    this.dependencies = Dependencies.read(source);
    this.dispensableSettings = source.texts(DISPENSABLE_SETTINGS);
  }

  /// Returns the objects that cannot be created.
  ///
  /// @param roles the roles that the plan expects to exist
  List<SchemaObject> run(
      SchemaPlan plan,
      String database,
      DatabaseLocale locale,
      Set<String> roles,
      TrialCluster.Factory clusters) {
    try (TrialCluster cluster = clusters.start()) {
      Address address =
          Address.parse(Side.TARGET, "postgresql://" + cluster.postgresAddress())
              .withDefaults("halcyon", database);
      try (Database first = Database.openDefault(address)) {
        Set<String> present = Roles.names(first);
        roles.stream()
            .filter(role -> !present.contains(role))
            .forEach(role -> first.execute("create role " + Sql.name(role)));
        createDatabase(first, database, locale);
      }
      try (Database trial = Database.open(address)) {
        trial.execute(SchemaPlan.SESSION + "; set row_security = on");
        trial.withoutEffect(() -> {
          plan.all().forEach(object -> create(trial, object));
          // A refused object would show again, with all that depends on it.
          if (details.isEmpty() && failed.stream().allMatch(SchemaObject::isOptional)) {
            Set<String> uncopied =
                new HashSet<>(Lists.map(List.copyOf(roles), role -> "role " + role));
            differences.putAll(
                new CopyComparison(source, trial, excluded, uncopied::contains).differences());
          }
        });
        return failed;
      }
    } catch (IOException e) {
      throw new MigrationException(
          "cannot start a cluster to try the schema: " + e.getMessage(), e);
    }
  }

  private void createDatabase(Database first, String name, DatabaseLocale locale) {
    if (name.equals("halcyon") || name.equals("postgres")) {
      return;
    }
    try {
      first.execute(locale.createDatabase(name));
    } catch (MigrationException e) {
      details.add(
          Finding.error(
              "collation " + locale.name(), e.reason(), "Use a database with another locale."));
      first.execute("create database " + Sql.name(name));
    }
  }

  private void create(Database trial, SchemaObject object) {
    boolean refresh = object.kind().equals(ViewRefresh.KIND);
    MigrationException failure =
        attempt(
            trial,
            object.statements(),
            refresh ? sql -> ViewRefresh.run(trial, trial, object.label(), sql) : trial::execute);
    // The tables are empty here, which may be the only reason why a view's query fails.
    if (failure == null || (refresh && !failure.is(MISSING))) {
      return;
    }
    failed.add(object);
    Refusal cause = causeOf(object, failure);
    if (cause == null) {
      refusals.add(new Refusal(object, failure.reason(), new TreeSet<>()));
    } else if (!object.isAnnotation() && !object.address().isEmpty()) {
      cause.dependents().add(object.label());
    }
    if (object.kind().equals("TABLE")
        && (cause == null || cause.object().kind().equals("EXTENSION"))) {
      tables.stream()
          .filter(table -> table.label().equals(object.label()))
          .forEach(table -> tryColumns(trial, table, cause == null ? failure.reason() : ""));
    }
  }

  /// Returns the refusal that explains a failure: that of an object which this one needs, or, for a
  /// partition, the same refusal of its parent.
  private @Nullable Refusal causeOf(SchemaObject object, MigrationException failure) {
    boolean missing = failure.is(MISSING);
    Set<String> needed = dependencies.closure(object.address());
    // The dump does not identify an attachment or a table's row security.
    boolean unidentified = object.address().isEmpty() && !object.schema().isEmpty();
    for (Refusal refusal : refusals.reversed()) {
      SchemaObject other = refusal.object();
      boolean related =
          unidentified ? !other.address().isEmpty() : needed.contains(other.address());
      if (related
          && !other.isOptional()
          && !other.isAnnotation()
          && (missing || refusal.reason().equals(failure.reason()))) {
        return refusal;
      }
    }
    return null;
  }

  /// A statement reports only its first error, so each type is tried by itself.
  ///
  /// @param reported the error that the table's own finding has
  private void tryColumns(Database trial, Table table, String reported) {
    for (Table.Column column : table.columns()) {
      MigrationException failure =
          attempt(
              trial,
              List.of(
                  "create table public.halcyon_trial (c %s)".formatted(column.type()),
                  "drop table public.halcyon_trial"),
              trial::execute);
      if (failure != null) {
        details.add(
            Finding.error(
                table.label() + "." + column.name(),
                "column of type %s: %s".formatted(column.type(), failure.reason()),
                "Change the column to a supported type, such as text or jsonb, or leave out the"
                    + " table with --exclude %s.".formatted(ShellWord.of(table.label()))));
        if (failure.reason().equals(reported)) {
          explained.add(table.label());
        }
      }
    }
  }

  /// Returns one finding for each cause.
  List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    Set<String> grants = new TreeSet<>(Catalog.undumpedGrants(source));
    for (Refusal refusal : refusals) {
      if (refusal.object().isGrantOnBuiltIn()) {
        grants.add(refusal.object().label());
      } else if (!explained.contains(refusal.object().label())) {
        findings.add(describe(refusal));
      }
    }
    if (!grants.isEmpty()) {
      findings.add(
          Finding.warning(
              "grants on built-in objects",
              "Halcyon cannot keep these: " + Finding.list(grants),
              "They are left out of the copy."));
    }
    findings.addAll(details);
    return findings;
  }

  /// Returns what the copy has lost or gained, although Halcyon has accepted its statements.
  List<Finding> differences() {
    return Lists.map(
        List.copyOf(differences.entrySet()),
        each -> Finding.acceptable(each.getKey(), each.getValue(), "Change it in the source"));
  }

  private Finding describe(Refusal refusal) {
    SchemaObject object = refusal.object();
    boolean ofValues =
        object.kind().equals(SchemaObject.VALUE_SETTING)
            || (object.kind().equals(SchemaObject.SETTING)
                && !dispensableSettings.contains(object.name().replaceFirst(" of .*", "")));
    String kind = ofValues ? "setting" : object.kind().toLowerCase(Locale.ROOT);
    String problem = "%s: %s".formatted(kind, refusal.reason());
    if (!refusal.dependents().isEmpty()) {
      problem += "; needed by " + Finding.list(refusal.dependents());
    }
    if (object.isOptional() && !ofValues) {
      return Finding.warning(object.label(), problem, "It is left out of the copy.");
    }
    if (ofValues) {
      return Finding.acceptable(object.label(), problem, "Make the application work without it");
    }
    String remedy =
        dependencies.inheriting().contains(object.address())
            ? "Use one table or declarative partitioning"
            : REMEDIES.getOrDefault(object.kind(), "Change or drop it in the source");
    return Finding.error(
        object.label(),
        problem,
        "%s, or leave it out with --exclude %s.".formatted(remedy, ShellWord.of(object.label())));
  }

  private static @Nullable MigrationException attempt(
      Database trial, List<String> statements, Consumer<String> execute) {
    trial.execute("savepoint attempt");
    try {
      statements.forEach(execute);
      trial.execute("release savepoint attempt");
      return null;
    } catch (MigrationException e) {
      trial.execute("rollback to savepoint attempt");
      trial.execute("release savepoint attempt");
      return e;
    }
  }
}
