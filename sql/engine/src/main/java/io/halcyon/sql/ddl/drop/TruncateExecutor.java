package io.halcyon.sql.ddl.drop;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Executes `TRUNCATE`.
public record TruncateExecutor(CatalogEditor editor) {

  /// Each table gets a new storage id, and the rows under the old id are purged later.
  public String truncate(DataStatement.Truncate truncate) {
    Set<Integer> chosen = new HashSet<>();
    List<TableDescriptor> tables = new ArrayList<>();
    for (TableRef.Relation relation : truncate.tables()) {
      TableDescriptor table = ObjectLookup.table(editor.view(), relation.name());
      if (relation.only() && table.partitioned()) {
        throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "cannot truncate only a partitioned table");
      }
      addSubtree(table, chosen, tables);
    }
    for (int i = 0; i < tables.size(); i++) {
      for (TableDescriptor child :
          editor.snapshot().partitions().withAncestors(tables.get(i)).stream()
              .flatMap(each -> editor.snapshot().referring(each.id()).stream())
              .toList()) {
        if (chosen.contains(child.id())) {
          continue;
        }
        if (!truncate.cascade()) {
          throw new SqlError(
                  SqlState.FEATURE_NOT_SUPPORTED,
                  "cannot truncate a table referenced in a foreign key constraint")
              .withDetail(
                  "Table \"%s\" references \"%s\".".formatted(child.name(), tables.get(i).name()))
              .withHint(
                  "Truncate table \"%s\" at the same time, or use TRUNCATE ... CASCADE."
                      .formatted(child.name()));
        }
        editor.notice("truncate cascades to table \"%s\"".formatted(child.name()));
        addSubtree(child, chosen, tables);
      }
    }
    // The privilege on a partitioned table covers its partitions.
    Lists.filter(tables, table -> !chosen.contains(table.parent()))
        .forEach(table -> editor.privilegeChecker().requireOn(Privilege.TRUNCATE, table.id()));
    tables.forEach(editor.transaction().tableModifier().triggers()::fireBeforeTruncate);
    editor
        .transaction()
        .tableModifier()
        .changes()
        .onTruncate(tables, truncate.cascade(), truncate.restartIdentity());
    for (TableDescriptor table : tables) {
      if (truncate.restartIdentity()) {
        restartSequences(table);
      }
      editor
          .cascadeEffects()
          .run(
              _ -> {},
              () ->
                  editor.transaction().edit().put(table.stored(editor.newStorageId(table)).next()));
      editor.transaction().storages().drop(table);
    }
    return "TRUNCATE TABLE";
  }

  private void addSubtree(
      TableDescriptor table, Set<Integer> chosen, List<TableDescriptor> tables) {
    tables.addAll(
        Lists.filter(editor.snapshot().partitions().subtree(table), each -> chosen.add(each.id())));
  }

  private void restartSequences(TableDescriptor table) {
    for (SequenceDescriptor sequence : editor.snapshot().sequencesOf(table.id())) {
      editor.transaction().lockSequenceExclusive(sequence.id());
      editor.transaction().edit().put(editor.withNewCounter(sequence, null));
    }
  }
}
