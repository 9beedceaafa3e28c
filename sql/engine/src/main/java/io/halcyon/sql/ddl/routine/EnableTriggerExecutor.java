package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import java.util.function.UnaryOperator;

/// Executes `ALTER TABLE … DISABLE TRIGGER` and `ENABLE TRIGGER`. `ALL` includes the system
/// triggers that PostgreSQL would have on each side of a foreign key. Test fixtures and
/// `pg_restore` disable those to write rows in any order. Enabling them again validates nothing.
public record EnableTriggerExecutor(CatalogEditor editor) {
  public void execute(TableDescriptor table, AlterAction.Simple action) {
    QualifiedName name = action.name();
    if (name != null && table.trigger(name.last()) == null) {
      throw TriggerDdlExecutor.missing(name.last(), table);
    }
    if (!action.action().matches("(EN|DIS)ABLE TRIGGER.*")) {
      throw SqlError.unsupported(action.action(), action.at());
    }
    boolean off = action.action().startsWith("DISABLE");
    for (TriggerDescriptor each : table.triggers()) {
      if (name == null || name.last().equals(each.name())) {
        editor.put(
            editor
                .snapshot()
                .table(table.id())
                .replacing(each, each.with(each.name(), !off, each.comment())));
      }
    }
    if (action.action().endsWith("ALL")) {
      change(editor.snapshot().table(table.id()), key -> key.disabled(off, key.parentDisabled()));
      for (TableDescriptor child : editor.snapshot().referring(table.id())) {
        change(
            child, key -> key.table() == table.id() ? key.disabled(key.childDisabled(), off) : key);
      }
    }
  }

  private void change(TableDescriptor child, UnaryOperator<ForeignKeyDescriptor> change) {
    if (child.foreignKeys().isEmpty()) {
      return;
    }
    if (!editor.session().services().privileges().superuser()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied: the triggers of foreign keys are system triggers")
          .withHint(
              "Only a superuser may enable or disable them. DEFERRABLE constraints can be "
                  + "deferred instead.");
    }
    editor.put(child.withForeignKeys(child.foreignKeys().stream().map(change).toList()));
  }
}
