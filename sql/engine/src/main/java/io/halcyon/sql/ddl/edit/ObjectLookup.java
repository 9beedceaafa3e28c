package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// Resolves the names in DDL statements, and fails if an object is missing or of another kind.
/// Stateless.
public final class ObjectLookup {
  private ObjectLookup() {}

  /// Returns whether a name refers to a system table. `vacuumdb` names them all, and none needs
  /// maintenance.
  public static boolean isSystemTable(CatalogView view, QualifiedName name) {
    RelationDescriptor found = view.relation(name.parts());
    return found != null && found.kind() == RelationDescriptor.Kind.VIRTUAL;
  }

  /// Returns the table or materialized view with the given name.
  public static TableDescriptor tableOrMaterializedView(CatalogView view, QualifiedName name) {
    Relation found = view.find(name.parts());
    if (found == null) {
      throw DdlErrors.undefinedRelation(name);
    }
    if (found instanceof TableDescriptor table) {
      return table;
    }
    throw notATable(name);
  }

  private static SqlError notATable(QualifiedName name) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a table".formatted(name.last()), name.at());
  }

  public static ColumnDescriptor requireColumn(TableDescriptor table, @Nullable String name) {
    ColumnDescriptor column = name == null ? null : table.column(name);
    if (column == null) {
      throw DdlErrors.noColumn(table, String.valueOf(name));
    }
    return column;
  }

  /// Returns the table with the given name. Rejects a materialized view.
  public static TableDescriptor table(CatalogView view, QualifiedName name) {
    TableDescriptor found = tableOrMaterializedView(view, name);
    if (found.materialized() != null) {
      throw notATable(name);
    }
    return found;
  }

  /// Returns an index of the table.
  ///
  /// @throws SqlError 42809 if another relation has the name, and 42704 if none has
  public static IndexDescriptor requireIndex(
      CatalogSnapshot catalog, TableDescriptor table, String name) {
    IndexDescriptor index = table.index(name);
    if (index == null || (index.primary() && !table.hasPrimaryKey())) {
      throw index == null && catalog.isNameTaken(table.schema(), name)
          ? new SqlError(
              SqlState.WRONG_OBJECT_TYPE,
              "\"%s\" is not an index for table \"%s\"".formatted(name, table.name()))
          : new SqlError(
              SqlState.UNDEFINED_OBJECT,
              "index \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
    }
    return index;
  }
}
