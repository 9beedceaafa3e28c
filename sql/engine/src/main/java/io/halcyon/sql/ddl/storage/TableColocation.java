package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.Placement.Mode;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.ddl.edit.TableRewritePlan;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the table parameter `placement` and its default, which decide whether a table outside a
/// tablespace is colocated or spread.
public record TableColocation(CatalogEditor editor) {
  static final StorageParameter PARAMETER =
      StorageParameter.choice(Placement.PARAMETER, "auto", "colocated", "spread");

  /// Returns whether an option is the parameter.
  public static boolean isParameter(Option option) {
    return option.namespace() == null && option.name().equals(Placement.PARAMETER);
  }

  /// Lets the statement's first allocation of object ids also take the storage id of a new table.
  public void expectNewTable() {
    if (defaultMode() != Mode.SPREAD) {
      editor.transaction().ids().expectColocated(ofDatabase());
    }
  }

  /// Returns a new table with its placement and its storage id.
  ///
  /// @param group its placement group
  /// @param options its validated parameters
  /// @param distributed whether it has `DISTRIBUTE BY`
  /// @param parent null unless it is a partition
  public TableDescriptor placed(
      TableDescriptor made,
      int group,
      List<Option> options,
      boolean distributed,
      @Nullable TableDescriptor parent) {
    Mode declared = declared(options);
    Placement placement;
    boolean colocated;
    if (declared != null) {
      requireUnpinned(made, declared, group);
      placement = new Placement(declared, true);
      colocated = declared != Mode.SPREAD;
    } else if (group != 0) {
      placement = Placement.DEFAULT;
      colocated = false;
    } else if (parent != null && !distributed) {
      placement = parent.placement();
      colocated = parent.colocated();
    } else {
      placement = new Placement(distributed ? Mode.SPREAD : defaultMode(), false);
      colocated = placement.mode() != Mode.SPREAD;
    }
    StorageLocation location =
        colocated && group == 0 ? ofDatabase() : StorageLocation.inGroup(group);
    TableDescriptor table = made.withPlacement(placement);
    return location.equals(StorageLocation.SPREAD)
        ? table
        : table.stored(editor.newStorageId(table, location));
  }

  /// Reports the parameter of a temporary table, whose rows no shard has.
  public void ignoreOfTemporary(List<Option> options) {
    if (options.stream().anyMatch(TableColocation::isParameter)) {
      editor.notice("placement has no effect on a temporary table");
    }
  }

  /// Executes a validated `SET (…)` or `RESET (…)`, if it names the parameter. Partitions follow
  /// their table, except those in another tablespace.
  public void alter(TableDescriptor table, AlterAction.Options action, boolean only) {
    if (table.temporary()) {
      ignoreOfTemporary(action.options());
      return;
    }
    if (action.options().stream().noneMatch(TableColocation::isParameter)) {
      return;
    }
    editor.privilegeChecker().requireOwner(table.id());
    Mode declared = action.reset() ? null : declared(action.options());
    Placement placement = declared == null ? Placement.DEFAULT : new Placement(declared, true);
    int group = editor.rewritePlanFor(table).target().group();
    requireUnpinned(table, placement.mode(), group);
    for (TableDescriptor each :
        only ? List.of(table) : editor.snapshot().partitions().subtree(table)) {
      TableRewritePlan plan = editor.rewritePlanFor(each);
      if (plan.target().group() == group) {
        place(each, plan, placement);
      }
    }
    if (declared == Mode.AUTO && group == 0 && !table.colocated()) {
      editor
          .session()
          .services()
          .notices()
          .send(
              new SqlError(
                      SqlState.SUCCESSFUL_COMPLETION,
                      "table \"%s\" stays spread".formatted(table.name()))
                  .withHint("Set placement = colocated first to move it to one shard."));
    }
  }

  /// Spreads a table as `DISTRIBUTE BY` does, unless a statement or a tablespace has placed it.
  void spreadByDefault(TableDescriptor table) {
    TableRewritePlan plan = editor.rewritePlanFor(table);
    if (!table.temporary() && !table.placement().declared() && plan.target().group() == 0) {
      place(table, plan, new Placement(Mode.SPREAD, false));
    }
  }

  private void place(TableDescriptor table, TableRewritePlan plan, Placement placement) {
    if (!placement.equals(table.placement())) {
      editor.put(table.withPlacement(placement));
    }
    if (placement.mode() == Mode.COLOCATED && !plan.target().colocated()) {
      plan.moveTo(ofDatabase());
    } else if (placement.mode() == Mode.SPREAD && plan.target().colocated()) {
      plan.moveTo(StorageLocation.SPREAD);
    }
  }

  private static void requireUnpinned(TableDescriptor table, Mode mode, int group) {
    if (mode == Mode.COLOCATED && group != 0) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "table \"%s\" cannot be colocated in a tablespace".formatted(table.name()))
          .withHint("Only tables in pg_default are colocated.");
    }
  }

  /// Returns the value of the parameter among validated options; null if it is not given.
  public static @Nullable Mode declared(List<Option> options) {
    return options.stream()
        .filter(TableColocation::isParameter)
        .map(option -> Mode.of(OptionText.of(option)))
        .findFirst()
        .orElse(null);
  }

  private Mode defaultMode() {
    String preset = editor.session().services().settings().find(Placement.SETTING);
    return preset == null ? Mode.AUTO : Mode.of(preset);
  }

  private StorageLocation ofDatabase() {
    return StorageLocation.colocatedWith(editor.snapshot().database());
  }
}
