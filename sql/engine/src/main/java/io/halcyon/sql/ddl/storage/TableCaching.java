package io.halcyon.sql.ddl.storage;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.BooleanText;
import java.util.List;

/// Applies the table parameter `cached`, with which routers keep a table's rows in memory
/// (docs/internals/cached-tables.md).
public record TableCaching(CatalogEditor editor) {
  static final StorageParameter PARAMETER = StorageParameter.bool(TableDescriptor.CACHED_PARAMETER);

  static boolean isParameter(Option option) {
    return option.namespace() == null && option.name().equals(PARAMETER.name());
  }

  /// Returns a table with the value that validated options give the parameter, if any.
  public static TableDescriptor declared(TableDescriptor table, List<Option> options) {
    return options.stream()
        .filter(TableCaching::isParameter)
        .findFirst()
        .map(option -> withCaching(table, BooleanText.read(OptionText.of(option))))
        .orElse(table);
  }

  /// Executes a validated `SET (…)` or `RESET (…)`, if it names the parameter.
  public void alter(int id, AlterAction.Options action) {
    if (action.options().stream().noneMatch(TableCaching::isParameter)) {
      return;
    }
    editor.privilegeChecker().requireOwner(id);
    TableDescriptor table = editor.snapshot().table(id);
    TableDescriptor changed =
        action.reset() ? table.withCached(false) : declared(table, action.options());
    if (changed.cached() != table.cached()) {
      editor.put(changed);
    }
  }

  private static TableDescriptor withCaching(TableDescriptor table, boolean cached) {
    if (cached && table.temporary()) {
      throw SqlError.unsupported("a cached temporary table")
          .withHint("The rows of a temporary table are in the router's memory already.");
    }
    if (cached && table.materialized() != null) {
      throw SqlError.unsupported("a cached materialized view");
    }
    return table.withCached(cached);
  }
}
