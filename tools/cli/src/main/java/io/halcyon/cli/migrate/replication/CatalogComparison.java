package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.Catalog;
import io.halcyon.cli.migrate.schema.CopyComparison;
import io.halcyon.cli.migrate.schema.Definition;
import io.halcyon.cli.migrate.schema.SchemaChanges;
import io.halcyon.cli.migrate.schema.SchemaChanges.Snapshot;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The catalogs of both sides as they were when it was read, and the baselines that the sides
/// store. A migration that release 0.3.0 started has no baselines, so all its differences count.
record CatalogComparison(Migration migration, SchemaChanges changes) {
  static CatalogComparison read(Migration migration) {
    Database source = migration.database(Side.SOURCE);
    Set<String> excluded = new HashSet<>(migration.state(Side.SOURCE).excluded());
    if (!excluded.isEmpty()) {
      Set<String> behind = new HashSet<>(Lists.map(Table.all(source, Set.of()), Table::label));
      migration.tables(Side.SOURCE).forEach(table -> behind.remove(table.label()));
      excluded.addAll(behind);
    }
    return new CatalogComparison(
        migration,
        new SchemaChanges(
            snapshot(migration, Side.SOURCE), snapshot(migration, Side.TARGET), excluded));
  }

  private static Snapshot snapshot(Migration migration, Side side) {
    return new Snapshot(
        Catalog.read(migration.database(side)), migration.state(side).list(StoredState.BASELINE));
  }

  private Snapshot of(Side side) {
    return side == Side.SOURCE ? changes.source() : changes.target();
  }

  boolean has(String name) {
    return changes.source().catalog().get(name) != null
        || changes.target().catalog().get(name) != null;
  }

  /// Describes the differences, by name. Until the copy is complete, the target's catalog is still
  /// being built, so only what has changed in the source counts.
  Map<String, String> differences(Side writer) {
    Map<String, String> differences =
        changes.differences(
            writer, migration.state(Side.TARGET).list(StoredState.ROLES).keySet(), this::reprints);
    if (migration.phase().command().equals("start")) {
      Snapshot source = changes.source();
      differences
          .keySet()
          .removeIf(name ->
              !source.hasBaseline()
                  || !source.hasChanged(name)
                  || name.matches("(role|membership|password|setting \\S+ of) .*"));
    }
    return differences;
  }

  /// Lets Halcyon print a query or a check constraint of the source, since servers differ in their
  /// quotes, casts and qualified columns.
  private boolean reprints(Definition inSource, Definition inTarget) {
    if (inSource.kind().equals(Definition.QUERY)) {
      return prints(
          "create view halcyon_migration.printed as " + inSource.text(),
          "select pg_get_viewdef('halcyon_migration.printed'::regclass)",
          inTarget.text());
    }
    return inSource.text().startsWith("CHECK ")
        && Lists.any(
            migration.tables(Side.TARGET),
            table ->
                inSource.parent().equals("relation " + table.label())
                    && prints(
                        "create table halcyon_migration.printed (like %s); alter table halcyon_migration.printed add %s"
                            .formatted(table.sql(), inSource.text()),
                        "select pg_get_constraintdef(oid) from pg_constraint"
                            + " where conrelid = 'halcyon_migration.printed'::regclass",
                        inTarget.text()));
  }

  private boolean prints(String ddl, String query, String expected) {
    Database target = migration.database(Side.TARGET);
    List<String> printed = new ArrayList<>();
    try {
      target.withoutEffect(() -> {
        target.execute(ddl);
        printed.addAll(target.texts(query));
      });
    } catch (MigrationException e) {
      if (e.isTransient()) {
        throw e;
      }
      // A definition that Halcyon refuses is not the one that it has.
      return false;
    }
    return printed.contains(expected);
  }

  /// Lets these definitions differ for as long as neither side changes them.
  void accept(Set<String> names) {
    for (Side side : Side.values()) {
      StoredState state = migration.state(side);
      Map<String, String> digests = of(side).catalog().digests();
      Map<String, String> baseline = new TreeMap<>(of(side).baseline());
      for (String name : names) {
        baseline.compute(name, (_, _) -> digests.get(name));
      }
      state.update(StoredState.BASELINE, of(side).baseline(), baseline);
    }
  }

  /// Compares the complete copy with the source, before the baselines excuse its differences. The
  /// real cluster may differ from that of the check, and its database may have existed before.
  /// Later DDL and the roles that were not copied are left to {@link #differences}.
  ///
  /// @param excluded may name more than at the beginning
  /// @throws MigrationException if the user has not accepted every difference
  void requireFaithfulCopy(Set<String> excluded, Set<String> accepted) {
    Set<String> labels = new HashSet<>(changes.excluded());
    labels.addAll(excluded);
    Set<String> copiedRoles = migration.state(Side.TARGET).list(StoredState.ROLES).keySet();
    Map<String, String> differences =
        new CopyComparison(
                migration.database(Side.SOURCE),
                migration.database(Side.TARGET),
                labels,
                name ->
                    accepted.contains(name)
                        || (name.startsWith("role ")
                            ? !copiedRoles.contains(name.substring("role ".length()))
                            : changes.source().hasBaseline() && changes.source().hasChanged(name)))
            .differences();
    differences.keySet().removeAll(labels);
    if (!differences.isEmpty()) {
      throw new MigrationException(
          "the copy differs from the source:\n%s\nCorrect it in Halcyon and run the command again, or add --exclude and the name"
              .formatted(
                  String.join(
                      "\n",
                      Lists.map(
                          List.copyOf(differences.entrySet()),
                          e -> e.getKey() + ": " + e.getValue()))));
    }
  }

  /// Adds the objects that were created after the rows to the target's baseline.
  void recordLateObjects() {
    Map<String, String> baseline = new TreeMap<>(changes.target().baseline());
    changes
        .target()
        .catalog()
        .digests()
        .forEach((name, digest) -> {
          if (changes.source().baseline().containsKey(name) && !changes.source().hasChanged(name)) {
            baseline.putIfAbsent(name, digest);
          }
        });
    migration
        .state(Side.TARGET)
        .update(StoredState.BASELINE, changes.target().baseline(), baseline);
  }

  /// Takes the passwords of both sides as equal, which a switchover has checked.
  void recordPasswords() {
    accept(changes.source().catalog().passwordDigests().keySet());
  }
}
