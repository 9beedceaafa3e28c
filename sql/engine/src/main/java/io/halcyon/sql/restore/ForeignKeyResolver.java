package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;

/// Points the foreign keys of a restored table at the tables of the cluster, unless their own are
/// restored too.
record ForeignKeyResolver(CatalogSnapshot saved, CatalogSnapshot target, Selection selection) {
  /// Returns a table whose foreign keys reference the tables that will exist after the restore.
  TableDescriptor resolved(TableDescriptor table) {
    return table.withForeignKeys(
        table.foreignKeys().stream()
            .map(key ->
                selection.selected.containsKey(key.table()) ? key : resolveForeignKey(table, key))
            .toList());
  }

  /// Points a foreign key at a table in the cluster. The key is `NOT VALID`, because that table's
  /// rows have not been checked.
  private ForeignKeyDescriptor resolveForeignKey(TableDescriptor table, ForeignKeyDescriptor key) {
    TableDescriptor before = saved.table(key.table());
    SchemaDescriptor schema = target.schema(saved.schemaName(before.schema()));
    Relation existing = schema == null ? null : target.relation(schema.id(), before.name());
    if (!(existing instanceof TableDescriptor existingTable)) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "%s refers to %s, which the cluster does not have: restore both"
              .formatted(
                  selection.named(table.schema(), table.name()),
                  selection.named(before.schema(), before.name())));
    }
    List<Integer> columns = new ArrayList<>();
    for (int id : key.referenced()) {
      ColumnDescriptor old = before.columnById(id);
      ColumnDescriptor column = existingTable.column(old.name());
      if (column != null
          && selection.existingIds.getOrDefault(old.type(), old.type()) == column.type()
          && Types.TEXT.collated(old.collation()).equatesLike(column.sqlType())) {
        columns.add(column.id());
      }
    }
    IndexDescriptor index =
        existingTable.indexes().stream()
            .filter(i ->
                i.alwaysUnique()
                    && i.isPublic()
                    && i.predicate() == null
                    && i.equatesLikeColumns(existingTable))
            .filter(i -> columns.size() == key.referenced().size())
            .filter(i -> i.columns().size() == columns.size() && i.columns().containsAll(columns))
            .findFirst()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.INVALID_FOREIGN_KEY,
                    "%s refers to columns of %s that are not a key of it in the cluster"
                        .formatted(
                            selection.named(table.schema(), table.name()),
                            selection.named(before.schema(), before.name()))));
    selection.existingIds.put(before.id(), existingTable.id());
    return new ForeignKeyDescriptor(
        key.id(),
        key.name(),
        key.columns(),
        key.table(),
        columns,
        index.number(),
        key.matchFull(),
        key.onUpdate(),
        key.onDelete(),
        key.setColumns(),
        key.deferrable(),
        key.initiallyDeferred(),
        false,
        key.childDisabled(),
        key.parentDisabled());
  }
}
