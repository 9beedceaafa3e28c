package io.halcyon.sql.ddl.storage;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.KeyBlocks;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.text.scalar.BooleanText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the table parameter `key_blocks` and its default. A colocated table gets its blocks at
/// creation too, so its keys need no other layout when it spreads.
public record TableKeyBlocks(CatalogEditor editor) {
  static final StorageParameter PARAMETER = StorageParameter.bool(KeyBlocks.PARAMETER);

  /// Returns whether an option is the parameter.
  public static boolean isParameter(Option option) {
    return option.namespace() == null && option.name().equals(KeyBlocks.PARAMETER);
  }

  /// Returns a new table, which has its primary index and no rows, with its choice of blocks.
  ///
  /// @param options its validated parameters
  /// @param distributed whether it has `DISTRIBUTE BY`
  /// @param parent null unless it is a partition
  public TableDescriptor ofNew(
      TableDescriptor made,
      List<Option> options,
      boolean distributed,
      @Nullable TableDescriptor parent) {
    KeyBlocks declared = declared(options);
    if (declared != null) {
      return declaring(made, declared);
    }
    if (made.temporary()) {
      return made;
    }
    if (distributed) {
      return made.withKeyBlocks(KeyBlocks.DISTRIBUTED);
    }
    return made.withKeyBlocks(parent == null ? byDefault() : parent.keyBlocks());
  }

  private KeyBlocks byDefault() {
    return "off".equals(editor.session().services().settings().find(KeyBlocks.SETTING))
        ? KeyBlocks.DEFAULT_OFF
        : KeyBlocks.DEFAULT;
  }

  /// Executes a validated `SET (…)` or `RESET (…)`, if it names the parameter. Partitions follow
  /// their table. A table is rewritten if it gains or loses its blocks.
  public void alter(TableDescriptor table, AlterAction.Options action, boolean only) {
    if (action.options().stream().noneMatch(TableKeyBlocks::isParameter)) {
      return;
    }
    editor.privilegeChecker().requireOwner(table.id());
    KeyBlocks declared = action.reset() ? null : declared(action.options());
    TableDescriptor current = editor.snapshot().table(table.id());
    for (TableDescriptor each :
        only ? List.of(current) : editor.snapshot().partitions().subtree(current)) {
      var _ = editor.rewritePlanFor(each);
      if (declared != null) {
        editor.put(declaring(each, declared));
      } else if (each.keyBlocks().declared()) {
        editor.put(each.withKeyBlocks(KeyBlocks.DEFAULT));
      }
    }
  }

  private TableDescriptor declaring(TableDescriptor table, KeyBlocks declared) {
    if (table.temporary()) {
      editor.notice("key_blocks has no effect on a temporary table");
      return table;
    }
    TableDescriptor changed = table.withKeyBlocks(declared);
    if (declared.enabled() && !changed.hasKeyBlocks()) {
      editor.notice(
          "key_blocks has no effect until the primary key of \"%s\" is one integer column"
              .formatted(table.name()));
    }
    return changed;
  }

  private static @Nullable KeyBlocks declared(List<Option> options) {
    return options.stream()
        .filter(TableKeyBlocks::isParameter)
        .map(option -> BooleanText.read(OptionText.of(option)) ? KeyBlocks.ON : KeyBlocks.OFF)
        .findFirst()
        .orElse(null);
  }
}
