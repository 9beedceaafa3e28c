package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.DeclaredParameters;
import io.halcyon.sql.catalog.KeyBlocks;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.Set;

/// Applies the table parameter `distribute_by`, which stands for `DISTRIBUTE BY` in a dump. A dump
/// adds the primary key last, so the table keeps the columns until then. The clause's other effects
/// apply at once, before the rows are loaded.
public record TableDistribution(CatalogEditor editor) {
  static boolean isParameter(Option option) {
    return option.namespace() == null && option.name().equals(DeclaredParameters.SHARD_KEY);
  }

  /// Executes `SET (…)` or `RESET (…)`, if it names the parameter.
  public void alter(int id, AlterAction.Options action) {
    for (Option option : Lists.filter(action.options(), TableDistribution::isParameter)) {
      editor.privilegeChecker().requireOwner(id);
      TableDescriptor table = editor.snapshot().table(id);
      if (table.hasPrimaryKey()) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "cannot change the shard key of \"%s\", which has a primary key"
                    .formatted(table.name()))
            .withHint("Drop the primary key first, and add it again afterwards.");
      }
      if (action.reset()) {
        editor.put(table.withNextShardKey(List.of()));
      } else {
        distribute(table, columns(table, OptionText.of(option)));
      }
    }
  }

  private void distribute(TableDescriptor table, List<Integer> columns) {
    editor.storage().requireFinalized("the parameter " + DeclaredParameters.SHARD_KEY);
    TableDescriptor changed = table.withNextShardKey(columns);
    editor.put(
        table.temporary() || table.keyBlocks().declared()
            ? changed
            : changed.withKeyBlocks(KeyBlocks.DISTRIBUTED));
    new TableColocation(editor).spreadByDefault(editor.snapshot().table(table.id()));
  }

  private static List<Integer> columns(TableDescriptor table, String text) {
    List<String> names = QuotedName.list(text);
    if (names.isEmpty() || names.contains("") || Set.copyOf(names).size() < names.size()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "parameter \"%s\" must list distinct columns".formatted(DeclaredParameters.SHARD_KEY));
    }
    return Lists.map(names, name -> ObjectLookup.requireColumn(table, name).id());
  }
}
