package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.ReplicaIdentity;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.error.SqlError;

/// Executes `ALTER TABLE … REPLICA IDENTITY`. Partitions do not inherit the identity.
public record ReplicaIdentityChanger(CatalogEditor editor, TableDescriptor table) {
  /// The words with which the action begins.
  public static final String ACTION = "REPLICA IDENTITY ";

  public void change(AlterAction.Simple action) {
    QualifiedName index = action.name();
    TableReplication old = table.replication();
    TableReplication changed =
        index == null
            ? old.identifiedBy(
                ReplicaIdentity.valueOf(action.action().substring(ACTION.length())), 0)
            : old.identifiedBy(ReplicaIdentity.INDEX, suitable(index.last()).id());
    if (!changed.equals(old)) {
      editor.put(table.withReplication(changed));
    }
  }

  /// @throws SqlError 42P16 if the column is in the index that was chosen as the identity
  public void requireNullable(ColumnDescriptor column) {
    if (table.replication().identity() == ReplicaIdentity.INDEX
        && table.identityColumns().contains(column)) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "column \"%s\" is in index used as replica identity".formatted(column.name()));
    }
  }

  private IndexDescriptor suitable(String name) {
    IndexDescriptor index = ObjectLookup.requireIndex(editor.snapshot(), table, name);
    if (!index.unique()) {
      throw unsuitable(SqlState.WRONG_OBJECT_TYPE, "non-unique", name);
    }
    if (index.deferrable()) {
      throw unsuitable(SqlState.FEATURE_NOT_SUPPORTED, "non-immediate", name);
    }
    if (index.columns().contains(0)) {
      throw unsuitable(SqlState.FEATURE_NOT_SUPPORTED, "expression", name);
    }
    if (index.predicate() != null) {
      throw unsuitable(SqlState.FEATURE_NOT_SUPPORTED, "partial", name);
    }
    for (ColumnDescriptor column : Lists.map(index.columns(), table::columnById)) {
      if (!column.notNull()) {
        throw new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "index \"%s\" cannot be used as replica identity because column \"%s\" is nullable"
                .formatted(name, column.name()));
      }
    }
    return index;
  }

  private static SqlError unsuitable(String state, String kind, String name) {
    return new SqlError(
        state, "cannot use %s index \"%s\" as replica identity".formatted(kind, name));
  }
}
