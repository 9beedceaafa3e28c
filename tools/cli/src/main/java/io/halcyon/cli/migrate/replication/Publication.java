package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A side's publication of its tables and of the heartbeat. It names each table, so that a new
/// table without a replica identity keeps accepting updates.
record Publication(Database database, String name) {
  /// Returns the tables with rows that are not published.
  List<Table> missing(List<Table> tables) {
    Set<String> published =
        new HashSet<>(
            database.texts(
                "select r.prrelid from pg_publication_rel r join pg_publication p"
                    + " on p.oid = r.prpubid where p.pubname = "
                    + Sql.literal(name)));
    return Lists.filter(Table.withRows(tables), table -> !published.contains("" + table.oid()));
  }

  /// Creates the publication, or adds the tables that it lacks.
  void extend(Set<String> excluded) {
    database.inTransaction(() -> {
      if (!database.hasRows("select 1 from pg_publication where pubname = " + Sql.literal(name))) {
        database.execute(
            "create publication %s for table halcyon_migration.heartbeat".formatted(name));
      }
      List<Table> missing = missing(Table.all(database, excluded));
      if (!missing.isEmpty()) {
        database.execute(
            "alter publication %s add table %s"
                .formatted(name, String.join(", ", Lists.map(missing, t -> "only " + t.sql()))));
      }
      // The tables are locked now, so none can lose its identity before the commit.
      requireIdentities(Table.all(database, excluded), database.side());
    });
  }

  static void requireIdentities(List<Table> tables, Side side) {
    for (Table table : Table.withRows(tables)) {
      if (!table.hasReplicaIdentity()) {
        throw new MigrationException(
            "%s has no replica identity in %s. %s"
                .formatted(table.label(), side.product(), table.identityRemedy()));
      }
    }
  }

  void drop() {
    database.execute("drop publication if exists " + name);
  }
}
