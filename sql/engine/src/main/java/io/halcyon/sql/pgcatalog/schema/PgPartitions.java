package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.ConstraintDeparser;
import io.halcyon.sql.pgcatalog.deparse.IndexDeparser;
import io.halcyon.sql.pgcatalog.deparse.PartitionDeparser;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// `pg_partitioned_table` and `pg_inherits`, and what other catalogs show of partitioning.
/// Stateless.
final class PgPartitions {
  private PgPartitions() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_partitioned_table", PgPartitions::keys),
        SystemTable.of("pg_catalog.pg_inherits", (catalog, _, rows) -> links(catalog, rows)));
  }

  private static void keys(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor object : catalog.all()) {
      if (object instanceof TableDescriptor table && table.partitionKey() != null) {
        PartitionKey key = table.partitionKey();
        TableDescriptor fallback = catalog.partitions().scheme(table).defaultPartition();
        List<String> expressions =
            Lists.map(
                Lists.filter(key.parts(), part -> part.column() == 0),
                part -> IndexDeparser.part(table, part, session.searchPath(), catalog));
        var _ =
            rows.next()
                .set("partrelid", table.id())
                .set("partstrat", key.strategy().name().substring(0, 1).toLowerCase(Locale.ROOT))
                .set("partnatts", key.parts().size())
                .set("partdefid", fallback == null ? 0 : fallback.id())
                .set(
                    "partattrs",
                    PgConstraints.vector(
                        Types.INT2, Lists.map(key.parts(), IndexDescriptor.Part::column)))
                .set(
                    "partclass",
                    PgConstraints.vector(
                        Types.OID,
                        Lists.map(key.typesIn(table), PgOperatorClasses::ofPartitionKey)))
                .set(
                    "partcollation",
                    PgConstraints.vector(
                        Types.OID,
                        Lists.map(key.parts(), part -> PgConstraints.collation(table, part))))
                .set("partexprs", expressions.isEmpty() ? null : String.join(", ", expressions));
      }
    }
  }

  private static void links(CatalogSnapshot catalog, SystemRows rows) {
    for (Descriptor object : catalog.all()) {
      if (object instanceof TableDescriptor table) {
        link(rows, table.id(), table.parent());
        table.indexes().forEach(index -> link(rows, index.id(), table.inheritedFrom(index.id())));
      }
    }
  }

  private static void link(SystemRows rows, int child, int parent) {
    if (parent != 0) {
      var _ =
          rows.next()
              .set("inhrelid", child)
              .set("inhparent", parent)
              .set("inhseqno", 1)
              .set("inhdetachpending", false);
    }
  }

  /// Completes a table's row of `pg_class`.
  static void ofTable(
      SystemRows rows, TableDescriptor table, CatalogSnapshot catalog, SessionContext session) {
    if (table.partitioned()) {
      var _ =
          rows.set("relkind", "p")
              .all(0, "relam", "relfilenode")
              .set("relhassubclass", catalog.partitions().scheme(table).size() > 0);
    }
    if (table.partition() != null) {
      var _ =
          rows.set("relispartition", true)
              .set(
                  "relpartbound", new PartitionDeparser(catalog, session).bound(table.partition()));
    }
  }

  /// Completes an index's row of `pg_class`.
  static void ofIndex(
      SystemRows rows, TableDescriptor table, IndexDescriptor index, CatalogSnapshot catalog) {
    var _ = rows.set("relispartition", table.inheritedFrom(index.id()) != 0);
    if (table.partitioned()) {
      var _ =
          rows.set("relkind", "I")
              .set("relfilenode", 0)
              .set(
                  "relhassubclass",
                  Lists.any(
                      catalog.partitions().children(table),
                      child -> catalog.partitions().indexIn(child, table, index) != null));
    }
  }

  /// Completes a row of `pg_constraint`.
  static void ofConstraint(
      SystemRows rows, TableDescriptor table, String name, CatalogSnapshot catalog) {
    int source =
        table.partition() == null
            ? 0
            : table.inheritedFrom(Objects.requireNonNullElse(table.constraint(name), 0));
    if (source == 0) {
      return;
    }
    TableDescriptor parent = catalog.table(table.parent());
    int oid = Lists.any(parent.checks(), check -> check.id() == source) ? 0 : source;
    for (IndexDescriptor index : Lists.filter(parent.indexes(), each -> each.id() == source)) {
      if (!index.constraint()) {
        return;
      }
      oid = ConstraintDeparser.constraintId(index);
    }
    var _ =
        rows.set("conparentid", oid).set("coninhcount", 1).all(false, "conislocal", "connoinherit");
  }
}
