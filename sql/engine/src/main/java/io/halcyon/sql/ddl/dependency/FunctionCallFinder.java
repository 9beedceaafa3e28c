package io.halcyon.sql.ddl.dependency;

import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Determines which stored expressions of a table call one specific function. A call of an overload
/// does not count, because the overload may have a different owner.
public record FunctionCallFinder(
    CatalogEditor editor, FunctionDescriptor function, TableDescriptor table) {
  /// @param text the stored expression of a default, a check or an index
  public boolean inExpression(String text) {
    return in(text, () -> UserCalls.in(List.of(expressions().bind(StoredSql.parse(text)))));
  }

  public boolean inTrigger(TriggerDescriptor trigger) {
    String text = trigger.condition();
    if (text == null) {
      return false;
    }
    var binder = expressions().ofTriggers(table.relation(""));
    return in(text, () -> UserCalls.in(List.of(binder.condition(StoredSql.parse(text)))));
  }

  public boolean inPolicy(Policy.Condition condition) {
    return in(
        condition.text(),
        () ->
            UserCalls.in(new DependentPolicies(editor).bind(condition, table, editor.snapshot())));
  }

  private boolean in(String text, Supplier<Set<Integer>> called) {
    CatalogSnapshot catalog = editor.snapshot();
    return Dependencies.calls(text, function, catalog)
        && (catalog.routines().named(function.schema(), function.name()).size() == 1
            || called.get().contains(function.id()));
  }

  private RowExpressions expressions() {
    CatalogSnapshot catalog = editor.snapshot();
    return RowExpressions.over(
        SystemTables.viewForStoredSql(catalog),
        SessionContext.FOR_TEXTS,
        table.relation(catalog.schemaName(table.schema())));
  }
}
